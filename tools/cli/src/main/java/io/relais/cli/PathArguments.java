package io.relais.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParseResult;

/// Runs a command after checking that no file argument is a directory and no directory argument is
/// a file. Java's own errors do not say which argument is wrong.
final class PathArguments implements IExecutionStrategy {
  @Override
  public int execute(ParseResult parsed) {
    CommandLine command = parsed.asCommandLineList().getLast();
    for (ArgSpec argument : command.getParseResult().matchedArgs()) {
      Object value = argument.getValue();
      // Skip --config, because configuration errors have their own exit code.
      if (value instanceof Path path
          && !argument.equals(command.getCommandSpec().findOption("--config"))) {
        String problem =
            switch (argument.paramLabel()) {
              case "FILE" -> Files.isDirectory(path) ? "is a directory; name a file" : null;
              case "DIR", "DIRECTORY" ->
                  Files.isRegularFile(path) ? "is a file; name a directory" : null;
              default -> null;
            };
        if (problem != null) {
          throw new ExecutionException(
              command, problem, new CommandFailedException(path + ": " + problem));
        }
      }
    }
    return new CommandLine.RunLast().execute(parsed);
  }
}
