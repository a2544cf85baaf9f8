package io.relais.cli.ctl;

import io.relais.cli.text.CommandGroups;
import io.relais.cli.text.CommandGroups.Group;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `relais ctl`.
@Command(
    name = "ctl",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Manages a running node through its API.",
    footer = {
      "",
      "To sign in, set RELAIS_PASSWORD for the account in -u, or set RELAIS_KEY to an API key.",
      "Run 'relais ctl help COMMAND' for more about a command."
    })
public final class CtlCommand implements Callable<Integer> {
  private static final List<Class<?>> COMMANDS =
      List.of(
          NodeCommands.Nodes.class,
          ClusterCommands.class,
          NodeCommands.Listeners.class,
          AcmeCommands.class,
          SecretsCommands.class,
          DeviceCommands.class,
          CustomDeviceCommands.class,
          ClientCommands.Clients.class,
          ClientCommands.Subscriptions.class,
          MessageCommands.Publish.class,
          MessageCommands.Subscribe.class,
          MessageCommands.RetainedMessages.class,
          QueueCommands.Queues.class,
          TenantsCommand.class,
          DeclarationCommands.Apply.class,
          DeclarationCommands.Export.class,
          QueueCommands.Streams.class,
          BacklogCommands.class,
          AccessCommands.Authentication.class,
          AccessCommands.Users.class,
          AccessCommands.Accounts.class,
          AccessCommands.Keys.class,
          AccessCommands.RuleList.class,
          BanCommands.class,
          DropCommands.class,
          RewriteCommands.class,
          WebhookCommands.class,
          TelemetryCommands.class,
          SinkCommands.class,
          ConnectorCommands.Sources.class,
          ConnectorCommands.Bridges.class,
          SetAsideCommands.class,
          HistoryCommands.class,
          InfluxDbCommands.class,
          TraceCommands.class,
          ConfigurationCommands.class,
          AccessCommands.AuditLog.class,
          AccessCommands.ChangePassword.class,
          ExplainCommands.Explain.class,
          InsightCommands.Metrics.class,
          InsightCommands.Alarms.class,
          InsightCommands.SlowSubscribers.class,
          InsightCommands.Counts.class,
          InsightCommands.Topics.class,
          InsightCommands.Sessions.class,
          InsightCommands.Delayed.class,
          HelpCommand.class);

  /// The subcommands, as the help lists them.
  private static final List<Group> GROUPS =
      List.of(
          new Group(
              "Clients and messages",
              List.of(
                  "devices",
                  "clients",
                  "sessions",
                  "subscriptions",
                  "topics",
                  "publish",
                  "subscribe",
                  "retained",
                  "delayed",
                  "queues",
                  "streams",
                  "backlogs")),
          new Group(
              "Access control",
              List.of(
                  "users",
                  "authentication",
                  "access-rules",
                  "bans",
                  "tenants",
                  "accounts",
                  "keys",
                  "password")),
          new Group(
              "Telemetry and integrations",
              List.of(
                  "custom-devices",
                  "data-rules",
                  "history",
                  "influxdb",
                  "sinks",
                  "sources",
                  "bridges",
                  "webhooks",
                  "set-aside")),
          new Group(
              "Monitoring and troubleshooting",
              List.of(
                  "alarms",
                  "metrics",
                  "topic-metrics",
                  "slow-subscribers",
                  "drops",
                  "explain",
                  "traces",
                  "audit")),
          new Group(
              "Nodes and configuration",
              List.of(
                  "nodes",
                  "cluster",
                  "listeners",
                  "acme",
                  "secrets",
                  "config",
                  "rewrite",
                  "apply",
                  "export")),
          new Group("Other", List.of("help")));

  @Spec CommandSpec spec = CommandSpec.create();

  private CtlCommand() {}

  /// Builds the `ctl` command with only the subcommands that are needed. Loading the options of all
  /// subcommands takes longer than running most of them.
  ///
  /// @param word the argument after `ctl`. If it names a subcommand, the other subcommands are not
  ///   loaded
  public static CommandLine of(String word) {
    List<Class<?>> needed =
        COMMANDS.stream()
            .filter(type -> type != HelpCommand.class && isCalled(type, word))
            .findFirst()
            .<List<Class<?>>>map(List::of)
            .orElse(COMMANDS);
    var ctl = new CommandLine(new CtlCommand());
    needed.forEach(ctl::addSubcommand);
    CommandGroups.apply(ctl, GROUPS);
    ctl.getCommandSpec()
        .preprocessor(
            (words, _, _, _) -> {
              moveOptionsToTheEnd(words.reversed());
              return false;
            });
    return ctl;
  }

  private static boolean isCalled(Class<?> type, String word) {
    Command command = type.getAnnotation(Command.class);
    return command.name().equals(word) || List.of(command.aliases()).contains(word);
  }

  /// Moves options that precede the subcommand to the end of the arguments. Users write `ctl --url
  /// URL clients`, but the options belong to the subcommand, so this becomes `ctl clients --url
  /// URL`.
  private static void moveOptionsToTheEnd(List<String> words) {
    if (words.isEmpty() || !words.getFirst().startsWith("-")) {
      return;
    }
    CommandSpec shared = CommandSpec.forAnnotatedObject(new ApiOptions());
    int count = 0;
    while (count < words.size()) {
      String[] parts = words.get(count).split("=", 2);
      var option = shared.optionsMap().get(parts[0]);
      if (option == null) {
        int end = words.indexOf("--");
        Collections.rotate(words.subList(0, end < count ? words.size() : end), -count);
        return;
      }
      count += parts.length == 2 ? 1 : 1 + option.arity().min();
    }
  }

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(), "Add a command: " + String.join(", ", spec.subcommands().keySet()));
  }
}
