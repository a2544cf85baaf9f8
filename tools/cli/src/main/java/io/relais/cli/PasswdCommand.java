package io.relais.cli;

import io.relais.cli.text.FileArguments;
import io.relais.formats.SavedText;
import io.relais.manager.group.PrivateFile;
import io.relais.server.PasswordHash;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `relais passwd`: edits a file of `user:hash` lines, with the same options as mosquitto_passwd.
/// Comments and other users' lines are left unchanged.
@Command(
    name = "passwd",
    mixinStandardHelpOptions = true,
    description = "Adds, changes or deletes a user in a password file.",
    footer = {
      "",
      "On a terminal, the command asks for the password twice. Otherwise it reads the first line of"
          + " standard input.",
      "To use the file, set authentication.password-file in the configuration."
    })
final class PasswdCommand implements Runnable {
  private static final String QUICK = "sha512-pbkdf2";

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(names = "-c", description = "Create a new file. Overwrites an existing one.")
  boolean create;

  @Option(
      names = "-b",
      description =
          "Read the password from the command line. Other users of this machine can see it there.")
  boolean batch;

  @Option(names = "-D", description = "Delete the user.")
  boolean delete;

  @Option(
      names = "-H",
      paramLabel = "HASH",
      description =
          "argon2id (default) or sha512-pbkdf2, which is much faster but safe only for passwords that"
              + " cannot be guessed.")
  @Nullable String algorithm;

  @Option(
      names = "--scram",
      negatable = true,
      description =
          "Store a SCRAM verifier, so that the user can log in with SCRAM-SHA-256. A verifier is easier"
              + " to crack than the usual hash. Default: keep the user's current setting.")
  @Nullable Boolean scram;

  @Parameters(index = "0", paramLabel = "FILE", description = "Password file.")
  @Nullable Path file;

  @Parameters(index = "1", paramLabel = "USER", description = "User name.")
  String user = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PASSWORD",
      description = "The password, only with -b.")
  @Nullable String password;

  @Override
  public void run() {
    check();
    try {
      if (file != null) {
        change(file);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void check() {
    if (batch != (password != null)) {
      throw usageError(
          batch
              ? "-b needs a password after the user name"
              : "Use -b to pass a password on the command line");
    }
    if (delete && (batch || create)) {
      throw usageError("Use -D without -b and -c");
    }
    if (algorithm != null && !algorithm.equals("argon2id") && !algorithm.equals(QUICK)) {
      throw usageError("-H is '%s', but must be argon2id or %s".formatted(algorithm, QUICK));
    }
    if (algorithm != null && Boolean.TRUE.equals(scram)) {
      throw usageError("Use either -H or --scram");
    }
    if (user.isEmpty()
        || user.indexOf(':') >= 0
        || user.startsWith("#")
        || user.chars().anyMatch(Character::isISOControl)) {
      throw usageError(
          "A user name must not be empty, contain ':' or control characters, or begin with '#'");
    }
    if (user.getBytes(StandardCharsets.UTF_8).length > 65_535) {
      throw usageError("A user name can have up to 65535 bytes in MQTT");
    }
  }

  private void change(Path file) throws IOException {
    if (!create && !Files.exists(file)) {
      throw new CommandFailedException(file + " does not exist; use -c to create it");
    }
    List<String> lines = new ArrayList<>(create ? List.of() : lines(file));
    int at = -1;
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith(user + ":")) {
        at = i;
      }
    }
    if (delete) {
      if (at < 0) {
        throw new CommandFailedException("no user '%s' in %s".formatted(user, file));
      }
      lines.remove(at);
    } else {
      boolean wasScram =
          at >= 0 && PasswordHash.isScram(lines.get(at).substring(user.length() + 1));
      String given = password == null ? readPassword() : password;
      boolean isScram = scram == null ? wasScram && algorithm == null : scram;
      String hash =
          QUICK.equals(algorithm) ? PasswordHash.quickOf(given) : PasswordHash.of(given, isScram);
      String line = user + ":" + hash;
      if (at < 0) {
        lines.add(line);
      } else {
        lines.set(at, line);
      }
    }
    FileArguments.write(
        file,
        PrivateFile.bytesOf(
            out -> out.write(lines.isEmpty() ? "" : String.join("\n", lines) + "\n")));
  }

  private String readPassword() throws IOException {
    Optional<Console> terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
    if (terminal.isEmpty()) {
      String line =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
      return usable(line == null ? "" : line);
    }
    Console console = terminal.get();
    char[] first = console.readPassword("Password for %s: ", user);
    char[] second = console.readPassword("Again: ");
    if (first == null || !Arrays.equals(first, second)) {
      throw new CommandFailedException("the passwords do not match; nothing was changed");
    }
    return usable(new String(first));
  }

  private static String usable(String password) {
    if (password.isEmpty()) {
      throw new CommandFailedException("the password must not be empty; nothing was changed");
    }
    return password;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      return SavedText.withComments(Files.readAllBytes(file)).lines().toList();
    } catch (SavedText.UndecodableTextException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    }
  }
}
