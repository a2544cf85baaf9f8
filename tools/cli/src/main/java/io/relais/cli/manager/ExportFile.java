package io.relais.cli.manager;

import io.relais.cli.ctl.PassphraseOption;
import io.relais.formats.SavedText;
import io.relais.manager.adoption.GroupExport;
import io.relais.manager.group.InvalidInputException;
import io.relais.manager.group.PrivateFile;
import io.relais.node.secrets.PassphraseEncryption;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The encrypted file of `relais manager export`, and the option for its passphrase. The file is a
/// line that names the format, followed by the output of [PassphraseEncryption].
final class ExportFile {
  private static final String KIND = "relais group export ";
  private static final String FIRST_LINE = KIND + "1";
  private static final int BYTES_MAX = 64 << 20;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "File with the passphrase of the export, or set RELAIS_EXPORT_PASSPHRASE. Default: prompt.")
  @Nullable Path passphraseFile;

  /// Returns the passphrase for a new file. A file is never overwritten, because it may be the only
  /// one with the CA of the devices.
  String newPassphrase(Path file, boolean mayAsk) throws IOException {
    if (Files.exists(file)) {
      throw new InvalidInputException(file + " already exists; name a new file");
    }
    String passphrase = passphrase(mayAsk, true);
    if (passphrase.strip().length() < PassphraseEncryption.PASSPHRASE_MIN) {
      throw new InvalidInputException(
          "the passphrase must have at least "
              + PassphraseEncryption.PASSPHRASE_MIN
              + " characters");
    }
    return passphrase;
  }

  static void write(GroupExport export, Path file, String passphrase) throws IOException {
    PrivateFile.replace(
        file, FIRST_LINE + "\n" + PassphraseEncryption.encrypt(export.toJson(), passphrase));
  }

  GroupExport read(Path file, boolean mayAsk) throws IOException {
    String[] parts;
    try (InputStream in = Files.newInputStream(file)) {
      parts = SavedText.lenient(in.readNBytes(BYTES_MAX)).strip().split("\\R", 2);
    }
    if (!parts[0].strip().equals(FIRST_LINE)) {
      throw new IOException(
          parts[0].startsWith(KIND)
              ? file + " needs a newer version of Relais"
              : file
                  + " is not a file from `relais manager export`. For a backup, use `relais manager restore FILE`");
    }
    String passphrase = passphrase(mayAsk, false);
    try {
      return GroupExport.parse(
          PassphraseEncryption.decrypt(parts.length < 2 ? "" : parts[1], passphrase));
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private String passphrase(boolean mayAsk, boolean isNew) throws IOException {
    String given =
        passphraseFile == null
            ? System.getenv("RELAIS_EXPORT_PASSPHRASE")
            : PassphraseOption.read(passphraseFile);
    if (given != null && !given.isBlank()) {
      return given;
    }
    Console console = Terminal.console();
    if (given != null || console == null || !mayAsk) {
      throw new InvalidInputException(
          "give the passphrase of the export with --passphrase-file or RELAIS_EXPORT_PASSPHRASE");
    }
    String typed = ask(console, "Passphrase of the export: ");
    if (isNew && !typed.equals(ask(console, "Repeat it: "))) {
      throw new InvalidInputException("the passphrases differ");
    }
    return typed;
  }

  private static String ask(Console console, String prompt) {
    return new String(Objects.requireNonNullElse(console.readPassword("%s", prompt), new char[0]));
  }
}
