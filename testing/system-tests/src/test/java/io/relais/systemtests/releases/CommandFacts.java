package io.relais.systemtests.releases;

import static io.relais.systemtests.releases.Interfaces.REQUIRES;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/// Lists the `relais` subcommands with their options and parameters, as text lines for the
/// compatibility check between releases ([Interfaces]). They are read from picocli's model, because
/// the help output omits hidden names.
///
/// Owner: the call of [#of] that creates this object, in [InsideBuild].
final class CommandFacts {
  private static final String UNKNOWN = "--no-such-option";

  private final List<String> facts = new ArrayList<>();

  private CommandFacts() {}

  static List<String> of(CommandLine root) throws Exception {
    var commands = new CommandFacts();
    commands.addCommand("relais", root.setErr(new PrintWriter(Writer.nullWriter())));
    return commands.facts;
  }

  private void addCommand(String name, CommandLine command) throws Exception {
    String subject = "command " + name;
    CommandSpec spec = command.getCommandSpec();
    facts.add(subject);
    for (OptionSpec option : spec.options()) {
      for (String optionName : option.names()) {
        addArgument(subject + " option " + optionName, option);
        if (option.negatable()) {
          String negative = spec.negatableOptionTransformer().makeNegative(optionName, spec);
          addArgument(subject + " option " + negative, option);
        }
      }
      if (isRequired(option)) {
        // Use only the first name, so that a new alias does not look like another required option.
        facts.add(subject + REQUIRES + option.names()[0]);
      }
    }
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      String place = "parameter " + (parameter.index().min() + 1);
      addArgument(subject + " " + place, parameter);
      if (isRequired(parameter)) {
        facts.add(subject + REQUIRES + place);
      }
    }
    addWrongUsage(name, command);
    for (var subcommand : command.getSubcommands().entrySet()) { // includes aliases
      addCommand(name + " " + subcommand.getKey(), subcommand.getValue());
    }
  }

  private void addArgument(String subject, ArgSpec argument) {
    if (argument.isPositional()) {
      facts.add(subject);
    } else {
      if (argument.arity().min() == 0) {
        facts.add(subject + " alone");
      }
      if (argument.arity().max() > 0) {
        facts.add(subject + " with a value");
      }
    }
    if (argument.isMultiValue()) {
      facts.add(subject + " repeats");
    }
    Iterable<String> values = argument.completionCandidates();
    if (values != null) {
      values.forEach(value -> facts.add(subject + " value " + value.toLowerCase(Locale.ROOT)));
    }
  }

  /// Whether the argument is always required. In an argument group, "required" only means that the
  /// group's other arguments need it.
  private static boolean isRequired(ArgSpec argument) {
    return argument.required() && argument.group() == null;
  }

  /// Records the exit code for an unknown option. Only parses the arguments, so that a command that
  /// accepts any word does not run.
  private void addWrongUsage(String name, CommandLine command) throws Exception {
    try {
      command.parseArgs(UNKNOWN);
    } catch (ParameterException wrong) {
      int code =
          command
              .getParameterExceptionHandler()
              .handleParseException(wrong, new String[] {UNKNOWN});
      facts.add("exit " + name + ", unknown option: " + code);
    }
  }
}
