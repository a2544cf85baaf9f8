package io.relais.cli.ctl;

import java.util.concurrent.Callable;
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
    subcommands = {
      NodeCommands.Nodes.class,
      ClusterCommands.class,
      NodeCommands.Listeners.class,
      ClientCommands.Clients.class,
      ClientCommands.Subscriptions.class,
      MessageCommands.Publish.class,
      MessageCommands.Subscribe.class,
      MessageCommands.RetainedMessages.class,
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
      HistoryCommands.class,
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
      HelpCommand.class
    },
    footer = {
      "",
      "To sign in, set RELAIS_PASSWORD for the account in -u, or set RELAIS_KEY to an API key.",
      "Run 'relais ctl help COMMAND' for more about a command."
    })
public final class CtlCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(), "Add a command: " + String.join(", ", spec.subcommands().keySet()));
  }
}
