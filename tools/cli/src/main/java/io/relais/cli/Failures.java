package io.relais.cli;

import io.relais.api.ApiFailure;
import io.relais.cli.manager.ManagerCommand;
import io.relais.cli.text.Printable;
import io.relais.cli.text.SystemError;
import io.relais.manager.group.GroupBusyException;
import io.relais.manager.group.InvalidInputException;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.server.ServerNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/// Converts an exception from a command into a message on standard error and an exit code.
final class Failures implements IExecutionExceptionHandler {
  static final int FAILED = 1;
  static final int WRONG_CONFIGURATION = 2;
  static final int BUSY = 3;

  @Override
  public int handleExecutionException(Exception thrown, CommandLine command, ParseResult parsed) {
    var text = new StringWriter();
    int code = report(thrown, new PrintWriter(text));
    command.getErr().print(ManagerCommand.withGroup(text.toString(), command));
    command.getErr().flush();
    return code;
  }

  /// @return the exit code
  static int report(Exception thrown, PrintWriter err) {
    int code =
        switch (thrown) {
          case InvalidConfiguration invalid -> {
            invalid.problems().forEach(err::println);
            int count = invalid.problems().size();
            err.println(
                "relais: the configuration contains %d mistake%s"
                    .formatted(count, count == 1 ? "" : "s"));
            yield WRONG_CONFIGURATION;
          }
          case InvalidInputException wrong -> {
            err.println("relais: " + wrong.getMessage());
            yield WrongUsage.CODE;
          }
          case GroupBusyException busy -> {
            err.println("relais: " + busy.getMessage());
            yield BUSY;
          }
          case ApiFailure failure -> {
            err.println(Printable.escaped("relais: " + failure.getMessage()));
            yield FAILED;
          }
          case CommandFailedException failure -> {
            err.println("relais: " + failure.getMessage());
            yield FAILED;
          }
          case UncheckedIOException failure -> {
            IOException cause = failure.getCause();
            err.println("relais: " + (cause == null ? failure.getMessage() : sentence(cause)));
            yield FAILED;
          }
          case IOException failure -> {
            err.println("relais: " + sentence(failure));
            yield ServerNode.isRemoval(failure) ? Systemd.exitCodeWithoutRestart(FAILED) : FAILED;
          }
          default -> {
            err.println("relais: unexpected error. Please report it with these details:");
            thrown.printStackTrace(err);
            yield FAILED;
          }
        };
    err.flush();
    return code;
  }

  /// Describes an I/O error for the user. The message of Java's file exceptions is only the file
  /// name.
  static String sentence(IOException thrown) {
    String message = Printable.escaped(String.valueOf(thrown.getMessage()));
    return switch (thrown) {
      case java.nio.file.NoSuchFileException _ -> message + ": no such file or directory";
      case java.nio.file.AccessDeniedException _ -> message + ": permission denied";
      case java.nio.file.FileAlreadyExistsException _ -> message + " already exists";
      case IOException _ when SystemError.INPUT_OUTPUT.message().equals(thrown.getMessage()) ->
          "a disk has failed a read or a write (" + message + "); check the disk, and try again";
      default -> message;
    };
  }
}
