package io.relais.cli.manager;

import io.relais.manager.group.InvalidInputException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that are passed on to `ssh`.
final class SshOptions {
  @Option(
      names = {"-i", "--identity"},
      paramLabel = "FILE",
      description = "Private key for ssh.")
  @Nullable Path identity;

  @Option(
      names = {"-o", "--ssh-option"},
      paramLabel = "NAME=VALUE",
      description = "Option for ssh, like ProxyJump=gate. Repeatable.")
  List<String> options = List.of();

  List<String> arguments() {
    List<String> all = new ArrayList<>();
    if (identity != null) {
      if (!Files.isRegularFile(identity)) {
        throw new InvalidInputException("--identity " + identity + " is not a file");
      }
      all.addAll(List.of("-i", identity.toAbsolutePath().toString()));
    }
    options.forEach(option -> all.addAll(List.of("-o", option)));
    return all;
  }
}
