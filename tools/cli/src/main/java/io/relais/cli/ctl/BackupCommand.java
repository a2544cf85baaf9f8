package io.relais.cli.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `relais store backup`: a copy of what a running node keeps, through its API.
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = "Copies all data of a running node into one file.")
public final class BackupCommand implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Parameters(paramLabel = "FILE", description = "Output file. Overwrites an existing one.")
  Path file = Path.of("relais-backup.zip");

  @Option(
      names = "--without-history",
      description = "Leave out the telemetry history, which can be large.")
  boolean withoutHistory;

  @Override
  public Integer call() throws IOException {
    return options.run(
        api -> {
          api.download(
              "/api/v1/store/backup" + (withoutHistory ? "?withoutHistory=true" : ""), file);
          options.say("%s: %,d bytes".formatted(file, Files.size(file)));
        });
  }
}
