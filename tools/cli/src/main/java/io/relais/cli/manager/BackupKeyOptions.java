package io.relais.cli.manager;

import io.relais.cli.ctl.PassphraseOption;
import io.relais.manager.group.Backup;
import io.relais.manager.group.InvalidInputException;
import io.relais.node.config.SecretsConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that say how to decrypt the stored secrets of a backup.
final class BackupKeyOptions {
  @Mixin PassphraseOption passphrase = new PassphraseOption();

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "A copy of a node's secret.key, for a backup without a passphrase.")
  @Nullable Path keyFile;

  @Option(
      names = "--without-key",
      description = "Restore without the key for stored secrets, which you must then enter again.")
  boolean withoutKey;

  Backup.Key key() throws IOException {
    String text = passphrase.read();
    if (Stream.of(text != null, keyFile != null, withoutKey).filter(given -> given).count() > 1) {
      throw new InvalidInputException(
          "give only one of a passphrase, --key-file and --without-key");
    }
    if (text != null && text.isBlank()) {
      throw new InvalidInputException("the passphrase is empty");
    }
    if (keyFile != null) {
      return new Backup.NodeKeys(SecretsConfiguration.keysIn(keyFile));
    }
    return withoutKey ? new Backup.NoKey() : new Backup.Passphrase(text);
  }
}
