package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.BackupRequest;
import io.relais.api.StoredSecrets;
import io.relais.cli.text.FileArguments;
import io.relais.server.store.BackupEnding;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `relais store backup`: downloads a backup of a running node's data through its API.
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = "Copies all data of a running node into one file.")
public final class BackupCommand implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Parameters(
      paramLabel = "FILE",
      description = "Output file, or - for standard output. Overwrites an existing one.")
  Path file = Path.of("relais-backup.zip");

  @Option(
      names = "--without-history",
      description = "Leave out the telemetry history, which can be large.")
  boolean withoutHistory;

  @Mixin PassphraseOption passphrase = new PassphraseOption();

  @Override
  public Integer call() throws IOException {
    String given = passphrase.read();
    return options.run(
        api -> {
          StoredSecrets secrets = api.storedSecrets();
          boolean mayBeBehind = api.isCluster() && !isReady(api);
          FileArguments.write(
              file,
              out -> {
                var ending = new BackupEnding(out);
                api.downloadTo(
                    given == null ? "GET" : "POST",
                    "/api/v1/store/backup" + (withoutHistory ? "?withoutHistory=true" : ""),
                    given == null ? null : new BackupRequest(given),
                    ending);
                ending.require();
              });
          options.printFileSize(file);
          warnAboutSecrets(secrets, given != null);
          if (mayBeBehind) {
            options.warn(
                "this node does not report that it is ready, so its data may be behind the rest of the cluster");
          }
        });
  }

  private void warnAboutSecrets(StoredSecrets secrets, boolean hasPassphrase) {
    if (secrets.any() && secrets.keyInBackups()) {
      options.warn(StoredSecrets.READABLE);
    } else if (secrets.any() && !hasPassphrase) {
      options.warn(
          "this backup lacks the key for the stored secrets. Keep a copy of the key (secret.key in the"
              + " data directory, unless you have configured one), or use --passphrase-file. Otherwise you"
              + " must enter the secrets again after a restore");
    }
  }

  private static boolean isReady(ApiClient api) throws IOException {
    try {
      api.downloadTo("GET", "/health/ready", null, OutputStream.nullOutputStream());
      return true;
    } catch (ApiFailure notReady) {
      return false;
    }
  }
}
