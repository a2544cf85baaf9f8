package io.relais.cli.manager;

import java.util.List;
import picocli.CommandLine.Option;

/// The options that `restore` and `recover` share.
final class DisasterOptions {
  @Option(
      names = "--lost",
      split = ",",
      paramLabel = "INSTANCE",
      description = "Instances whose hosts are lost for good. They leave the group.")
  List<String> lost = List.of();

  @Option(
      names = "--force",
      description =
          "Continue even if a lost host's cluster port is open, if an instance's data cannot be recovered, or if stopped instances could form a majority.")
  boolean force;
}
