package io.relais.cli;

import io.relais.cli.ctl.BackupCommand;
import io.relais.cli.ctl.PassphraseOption;
import io.relais.cli.text.FileArguments;
import io.relais.cli.text.Printable;
import io.relais.formats.SavedText;
import io.relais.manager.group.PrivateFile;
import io.relais.node.config.SecretsConfiguration;
import io.relais.node.secrets.WrongPassphraseException;
import io.relais.server.store.PasswordReset;
import io.relais.server.store.StoreFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `relais store`: inspects a data directory that no node is using, and moves data between data
/// directories.
@Command(
    name = "store",
    mixinStandardHelpOptions = true,
    description = "Checks, exports, imports and backs up the data of a node, and resets passwords.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {BackupCommand.class, HelpCommand.class})
final class StoreCommand implements Runnable {
  private static final Duration RESET_WAIT = Duration.ofSeconds(5);

  @Spec CommandSpec spec = CommandSpec.create();

  /// The data directory, given either as an argument or by a configuration.
  static final class Directory {
    @Spec(Spec.Target.MIXEE)
    CommandSpec command = CommandSpec.create();

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "DIRECTORY",
        description = "Data directory. Default: the 'data' setting.")
    @Nullable Path directory;

    @Mixin ConfigurationOptions options = new ConfigurationOptions();

    Path path() {
      if (directory != null && (options.file != null || !options.set.isEmpty())) {
        throw new ParameterException(
            command.commandLine(), "Use either a DIRECTORY or a configuration, not both");
      }
      return directory == null ? options.load().configuration().data() : directory;
    }
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "Add a command: check, export, import, backup, verify, restore or reset-password");
  }

  // ---- check

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description =
          "Checks all files and records, and prints what they contain. The exit code is 1 if they"
              + " are damaged.")
  int check(
      @Mixin Directory directory,
      @Option(names = "--json", description = "Print one JSON object.") boolean json)
      throws IOException {
    StoreFiles.Checked checked = StoreFiles.check(directory.path());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonResults.print(JsonResults.of(checked), spec);
    } else {
      print(checked, out);
    }
    out.flush();
    return checked.isSound() ? 0 : Failures.FAILED;
  }

  static Map<String, Long> numbers(StoreFiles.Contents contents) {
    Map<String, Long> numbers = new LinkedHashMap<>();
    numbers.put("format", (long) contents.format());
    numbers.put("position", contents.position());
    numbers.put("logTimeMillis", contents.logTimeMillis());
    numbers.put("wallMillis", contents.wallMillis());
    numbers.put("sessions", (long) contents.sessions());
    numbers.put("subscriptions", (long) contents.subscriptions());
    numbers.put("queues", (long) contents.queues());
    numbers.put("queuedMessages", contents.queuedMessages());
    numbers.put("retainedMessages", (long) contents.retainedMessages());
    numbers.put("delayedMessages", (long) contents.delayedMessages());
    numbers.put("users", (long) contents.users());
    numbers.put("messageBytes", contents.messageBytes());
    numbers.put("diskBytes", contents.diskBytes());
    return numbers;
  }

  static void print(StoreFiles.Checked checked, PrintWriter out) {
    print(checked, history(checked), List.of(), out);
  }

  static String history(StoreFiles.Checked checked) {
    return checked.history().name().toLowerCase(Locale.ROOT);
  }

  /// Prints the result of a check. The last line is the verdict, which is `OK` only if there is no
  /// damage and no warning.
  private static void print(
      StoreFiles.Checked checked, String history, List<String> warnings, PrintWriter out) {
    numbers(checked.contents())
        .forEach(
            (name, number) -> {
              boolean isTime = name.endsWith("Millis");
              String label =
                  name.replace("Millis", "").replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
              label = label.equals("wall") ? "last write" : label;
              out.printf("%-18s %s%n", label, isTime ? time(number) : number);
            });
    out.printf("%-18s %s%n", "history", history);
    for (StoreFiles.Damage damage : checked.damages()) {
      out.println("damaged: " + Printable.line(damage.where() + ": " + damage.what()));
    }
    int more = checked.damageCount() - checked.damages().size();
    if (more > 0) {
      out.println("and " + more + " more");
    }
    boolean skipsHistory = checked.history() == StoreFiles.HistoryCheck.SKIPPED;
    if (skipsHistory) {
      out.println("WARNING: the history was not checked, because this installation cannot read it");
    }
    warnings.forEach(warning -> out.println("WARNING: " + Printable.line(warning)));
    if (!checked.isSound()) {
      out.println("DAMAGED in %d places".formatted(checked.damageCount()));
    } else if (warnings.isEmpty() && !skipsHistory) {
      out.println("OK");
    }
  }

  private static String time(long millis) {
    return millis == 0 ? "never" : Instant.ofEpochMilli(millis).toString();
  }

  // ---- restore

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = "Restores a backup into an empty or new data directory, and checks it.")
  int restore(
      @Parameters(
              index = "0",
              paramLabel = "FILE",
              description = "A file from 'store backup', or - for standard input.")
          Path file,
      @Parameters(index = "1", paramLabel = "DIRECTORY", description = "Data directory.") Path into,
      @Option(
              names = "--key-file",
              paramLabel = "FILE",
              description = "A copy of the node's secret.key, which decrypts the stored secrets.")
          @Nullable Path keyFile,
      @Mixin PassphraseOption passphrase,
      @Option(
              names = "--isolated",
              description =
                  "Restore a test copy that runs no bridges, sources, sinks, webhooks, channels or ACME,"
                      + " and does not join a cluster.")
          boolean isIsolated,
      @Option(names = "--json", description = "Print one JSON object, also after a failure.")
          boolean json)
      throws IOException {
    String given = passphrase.read();
    StoreFiles.Restored restored;
    try {
      restored =
          StoreFiles.restore(FileArguments.read(file), into, keysIn(keyFile), given, isIsolated);
    } catch (IOException e) {
      if (json) {
        String result = e instanceof WrongPassphraseException ? "wrong-passphrase" : "failed";
        JsonResults.print(JsonResults.failure(result, e), spec);
      }
      throw e;
    }
    boolean lacksGivenKey = !restored.hasAllKeys() && (keyFile != null || given != null);
    if (json) {
      JsonResults.print(
          JsonResults.of(lacksGivenKey ? "key-missing" : "restored", restored.checked())
              .put("hasAllKeys", restored.hasAllKeys())
              .putPOJO("missingSecrets", restored.missing())
              .put("historyWarning", restored.historyWarning()),
          spec);
    } else {
      printRestored(restored, into, isIsolated);
    }
    if (lacksGivenKey) {
      throw new IOException(
          keyFile == null
              ? "This backup has no passphrase, or lacks an encryption key. Everything else was restored"
              : keyFile + " lacks a key that this backup needs. Everything else was restored");
    }
    return restored.checked().isSound() ? 0 : Failures.FAILED;
  }

  private void printRestored(StoreFiles.Restored restored, Path into, boolean isIsolated)
      throws IOException {
    StoreFiles.Checked checked = restored.checked();
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%-18s %s%n", "secrets", restored.hasAllKeys() ? "restored" : "encryption key is missing");
    if (!restored.hasAllKeys()) {
      out.printf(
          "  Restore into an empty directory with %s, or start the node with secrets.key or secrets.key-file.%n",
          restored.hasPassphrase() ? "--passphrase-file" : "the right --key-file");
      out.println(
          "  Without the key, any ACME certificate is ordered again"
              + (restored.missing().isEmpty() ? "." : ", and you must enter these again:"));
      restored.missing().forEach(name -> out.println("    " + Printable.line(name)));
    }
    if (checked.isSound()) {
      printOutgoing(into, isIsolated, out);
    }
    List<String> warnings = new ArrayList<>(historyWarnings(restored));
    if (!restored.hasAllKeys()) {
      warnings.add(
          "the encryption key is missing, so the stored secrets cannot be read. Everything else was restored; see 'secrets' above");
    }
    print(
        checked,
        checked.history() == StoreFiles.HistoryCheck.NONE ? "not in this backup" : "restored",
        warnings,
        out);
    out.flush();
  }

  private static List<String> historyWarnings(StoreFiles.Restored restored) {
    return Stream.ofNullable(restored.historyWarning()).toList();
  }

  private static List<String> keysIn(@Nullable Path file) throws IOException {
    return file == null ? List.of() : SecretsConfiguration.keysIn(file);
  }

  private static void printOutgoing(Path data, boolean isIsolated, PrintWriter out)
      throws IOException {
    List<String> outgoing = StoreFiles.outgoing(data);
    out.printf(
        "%-18s %s%n",
        "reaches outside",
        outgoing.isEmpty()
            ? "nothing in this backup"
            : Printable.line(String.join(", ", outgoing)));
    out.println(
        isIsolated
            ? "  This copy is isolated, even if you use a configuration file. Only authentication and"
                + " authorization sources stay enabled."
            : "  Connections defined in a configuration file are not listed."
                + " If the original node is still running, restore with"
                + " --isolated, or this copy will take its messages.");
  }

  @Command(
      name = "verify",
      mixinStandardHelpOptions = true,
      description =
          "Restores a backup into a temporary folder, and checks it. The exit code is 1 if it is damaged or incomplete.")
  int verify(
      @Parameters(
              paramLabel = "FILE",
              description = "A file from 'store backup', or - for standard input.")
          Path file,
      @Option(
              names = "--temp-dir",
              paramLabel = "DIR",
              description =
                  "Directory with enough space for the unpacked backup. Default: the system's temporary"
                      + " directory.")
          @Nullable Path scratch,
      @Option(
              names = "--key-file",
              paramLabel = "FILE",
              description = "Also check that this copy of secret.key matches the backup.")
          @Nullable Path keyFile,
      @Mixin PassphraseOption passphrase)
      throws IOException {
    String given = passphrase.read();
    StoreFiles.Restored restored =
        StoreFiles.verify(
            FileArguments.read(file),
            scratch == null ? Path.of(System.getProperty("java.io.tmpdir")) : scratch,
            keysIn(keyFile),
            given);
    if (!restored.hasAllKeys() && (keyFile != null || given != null)) {
      throw new IOException("This key or passphrase does not decrypt all secrets in the backup");
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%-18s %s%n",
        "secrets",
        restored.hasAllKeys()
            ? "complete"
            : "not checked; a restore needs the encryption key or passphrase");
    print(restored.checked(), history(restored.checked()), historyWarnings(restored), out);
    out.flush();
    return restored.checked().isSound() && restored.historyWarning() == null ? 0 : Failures.FAILED;
  }

  // ---- reset-password

  @Command(
      name = "reset-password",
      mixinStandardHelpOptions = true,
      description =
          "Resets the password of a dashboard account and prints it. The node can be running. In a"
              + " cluster, use any one node.")
  void resetPassword(
      @Mixin Directory directory,
      @Option(
              names = "--account",
              paramLabel = "NAME",
              defaultValue = "admin",
              description =
                  "Account to reset. Default: admin, which is created if it does not exist.")
          String account)
      throws IOException, InterruptedException {
    var reset = new PasswordReset(directory.path(), account);
    boolean works = reset.await(RESET_WAIT);
    PrintWriter out = spec.commandLine().getOut();
    out.printf("The new password of the account '%s' is %s%n", account, reset.password());
    out.println(
        works
            ? "It works now, and the account's sessions have ended."
            : "It does not work yet. It takes effect as soon as the node is running and, in a cluster, has"
                + " a majority.");
    out.flush();
  }

  // ---- export

  @Command(
      name = "export",
      mixinStandardHelpOptions = true,
      description = "Exports all data as JSON Lines, including payloads and password hashes.")
  void export(
      @Mixin Directory directory,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description = "Output file. Overwrites an existing one. Default: standard output.")
          @Nullable Path output)
      throws IOException {
    Path path = directory.path();
    String version = Version.ofRelais();
    if (output == null) {
      StoreFiles.export(path, spec.commandLine().getOut(), version);
      FileArguments.requirePrinted();
    } else {
      FileArguments.write(output, PrivateFile.bytesOf(to -> StoreFiles.export(path, to, version)));
    }
    if (StoreFiles.hasSecretKey(path)) {
      spec.commandLine()
          .getErr()
          .println(
              "relais: secrets are exported encrypted; after an import, copy secret.key into the new data directory");
      spec.commandLine().getErr().flush();
    }
  }

  // ---- import

  @Command(
      name = "import",
      mixinStandardHelpOptions = true,
      description = "Imports the output of 'store export' into an empty or new data directory.")
  void importLines(
      @Mixin Directory directory,
      @Option(
              names = {"-i", "--input"},
              paramLabel = "FILE",
              description = "Input file. Default: standard input.")
          @Nullable Path input)
      throws IOException {
    Path path = directory.path();
    String name = input == null ? "standard input" : input.toString();
    try (InputStream bytes = input == null ? System.in : FileArguments.read(input);
        var lines =
            new BufferedReader(SavedText.Encoded.of(bytes, StandardCharsets.UTF_8).reader())) {
      StoreFiles.Contents contents = StoreFiles.importLines(path, lines, name);
      PrintWriter out = spec.commandLine().getOut();
      out.printf(
          "Imported into %s: %d sessions, %d queued, %d retained and %d delayed messages, %d"
              + " users%n",
          path,
          contents.sessions(),
          contents.queuedMessages(),
          contents.retainedMessages(),
          contents.delayedMessages(),
          contents.users());
      if (StoreFiles.lacksSecretKey(path)) {
        out.println(
            "WARNING: an export does not contain the encryption key for the stored secrets. Copy secret.key"
                + " into the data directory, or start the node with secrets.key or secrets.key-file");
      }
      out.flush();
    }
  }
}
