package io.relais.cli.ctl;

import picocli.CommandLine.Option;

/// The option that limits how many items of a list are requested.
final class Limit {
  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "Maximum number of rows. Default: 1000.")
  int most = 1_000;
}
