package io.relais.cli;

import io.relais.cli.bench.BenchCommand;
import io.relais.cli.client.PubCommand;
import io.relais.cli.client.RrCommand;
import io.relais.cli.client.SubCommand;
import io.relais.cli.ctl.CtlCommand;
import io.relais.cli.manager.ClusterCommand;
import io.relais.cli.manager.DoctorCommand;
import io.relais.cli.manager.ManagerCommand;
import io.relais.cli.manager.TryCommand;
import io.relais.cli.text.CommandGroups;
import io.relais.cli.text.CommandGroups.Group;
import io.relais.cli.text.Windows;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The `relais` command. Exit codes: 0 for success, 1 for failure, 2 for wrong usage or an invalid
/// configuration. `pub`, `sub` and `rr` have their own exit codes.
@Command(
    name = "relais",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    synopsisSubcommandLabel = "COMMAND",
    description = "An MQTT broker with its tools in one program.",
    footer = {
      "",
      "To try Relais, run each of these in its own terminal:",
      "  relais start                     # add --lan to let other devices connect",
      "  relais sub -t 'home/#' -v",
      "  relais pub -t home/kitchen/temperature -m 21.5",
      "",
      "Run 'relais help COMMAND' for more about a command."
    })
public final class Main implements Callable<Integer> {

  private static final List<String> GROUP_COMMANDS = List.of("cluster", "manager");

  /// The subcommands, as the help lists them.
  private static final List<Group> GROUPS =
      List.of(
          new Group("Run a broker", List.of("start", "ctl", "config", "doctor")),
          new Group("Send and receive messages", List.of("pub", "sub", "rr", "bench")),
          new Group("Manage files and data", List.of("passwd", "certs", "store")),
          new Group("Run several nodes", GROUP_COMMANDS),
          new Group("Other", List.of("completion", "help")));

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return WrongUsage.CODE;
  }

  public static void main(String... arguments) {
    ConfigurationOptions start = PlainStart.parse(arguments);
    if (arguments.length > 0 && GROUP_COMMANDS.contains(arguments[0]) && Windows.isRunning()) {
      System.err.println("relais: " + Windows.NO_CLUSTERS);
      System.exit(WrongUsage.CODE);
    }
    System.exit(start != null ? PlainStart.run(start) : commandLine(arguments).execute(arguments));
  }

  /// Builds the command line with only the subcommands that `arguments` may need. Loading the
  /// options of all subcommands takes longer than running most commands.
  static CommandLine commandLine(String... arguments) {
    CommandLine root = new CommandLine(new Main());
    CommandGroups.apply(root, GROUPS);
    List<String> names = GROUPS.stream().flatMap(group -> group.commands().stream()).toList();
    if (arguments.length > 0 && names.contains(arguments[0]) && !needsAll(arguments[0])) {
      root.addSubcommand(
          arguments[0], command(arguments[0], arguments.length > 1 ? arguments[1] : ""));
    } else if (arguments.length != 1 || !List.of("--version", "-V").contains(arguments[0])) {
      names.forEach(name -> root.addSubcommand(name, command(name, "")));
    }
    root.setExecutionStrategy(new PathArguments());
    root.setExecutionExceptionHandler(new Failures());
    root.setParameterExceptionHandler(new WrongUsage());
    return root;
  }

  private static boolean needsAll(String command) {
    return command.equals("help") || command.equals("completion");
  }

  private static Object command(String name, String nextArgument) {
    return switch (name) {
      case "start" -> new StartCommand();
      case "config" -> new ConfigCommand();
      case "passwd" -> new PasswdCommand();
      case "certs" -> new CertsCommand();
      case "store" -> new StoreCommand();
      case "ctl" -> CtlCommand.of(nextArgument);
      case "pub" -> new PubCommand();
      case "sub" -> new SubCommand();
      case "rr" -> new RrCommand();
      case "bench" -> new BenchCommand();
      case "cluster" ->
          new CommandLine(new ClusterCommand())
              .addSubcommand(new TryCommand(Version.ofRelais()))
              .addSubcommand(new RecoverCommand());
      case "manager" -> ManagerCommand.of(Version.ofRelais());
      case "doctor" -> new DoctorCommand();
      case "completion" -> new CompletionCommand();
      case "help" -> new HelpCommand();
      default -> throw new IllegalStateException(name + " is listed but not made");
    };
  }
}
