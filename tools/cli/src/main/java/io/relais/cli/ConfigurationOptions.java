package io.relais.cli;

import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.node.loader.Loaded;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that specify the configuration, shared by `start` and `config`.
final class ConfigurationOptions {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Configuration file (YAML). Default: no file, and listen on loopback only.")
  @Nullable Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Override one setting, for example limits.payload-bytes=2MiB. Repeatable.")
  List<String> set = List.of();

  @Option(
      names = "--listen",
      paramLabel = "[TRANSPORT://]HOST:PORT",
      description = "Listen on this address, instead of the configured listeners. Repeatable.")
  List<String> listen = List.of();

  @Option(
      names = "--lan",
      description =
          "Serve MQTT, WebSocket and the dashboard on the local network. Other machines need a password."
              + " A configuration file and other options override this.")
  boolean lan;

  /// Whether none of these options was given.
  boolean isEmpty() {
    return file == null && set.isEmpty() && listen.isEmpty() && !lan;
  }

  Loaded load() {
    return ConfigurationLoader.load(sources());
  }

  Sources sources() {
    return new Sources(file, System.getenv(), listen, set, lan);
  }
}
