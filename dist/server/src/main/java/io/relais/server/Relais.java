package io.relais.server;

import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Loaded;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The complete server with all plugins, as `relais start` runs it. It assumes that nothing else
/// runs in the process. To run a broker inside an application, use `io.relais:relais-embedded`.
///
/// If the store fails, the node logs the cause and halts the JVM with exit code 1. If an operator
/// removes the node from its cluster, the exit code is 0.
///
/// Like any service, the node does not accept `public` as the first password of `admin`.
///
/// Owner: any thread.
public final class Relais implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Relais.class);

  private final ServerNode node;

  private Relais(ServerNode node) {
    this.node = node;
  }

  /// Starts a node and opens its listeners.
  ///
  /// @param configFile a `relais.yaml`. The `RELAIS_` environment variables override its settings
  /// @throws IllegalArgumentException with all invalid settings
  /// @throws IOException with the address or file that is unavailable. Nothing is left running
  public static Relais start(Path configFile) throws IOException {
    String version =
        Objects.requireNonNullElse(Relais.class.getPackage().getImplementationVersion(), "unknown");
    try {
      Loaded loaded =
          ConfigurationLoader.load(
              new ConfigurationLoader.Sources(configFile, System.getenv(), List.of(), List.of()));
      loaded.warnings().forEach(LOG::warn);
      return new Relais(
          ServerNode.start(loaded, ServerNode.Extensions.NONE, version, true, Relais::halt));
    } catch (InvalidConfiguration e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static void halt(Throwable cause) {
    LOG.error("Relais stops: {}", cause.getMessage());
    Runtime.getRuntime().halt(ServerNode.isRemoval(cause) ? 0 : 1);
  }

  /// Reads the configuration file again, and applies the changes that need no restart. If the file
  /// is invalid, the node logs the errors and keeps its settings.
  public void reload() {
    node.reload();
  }

  /// Whether the node is ready for new clients, as reported by `/health/ready`.
  public boolean isReady() {
    return node.isReady();
  }

  /// Returns the address of the dashboard and the REST API.
  public InetSocketAddress api() {
    return node.api();
  }

  /// Returns instructions for the first sign-in to the dashboard. With `store: memory`, they
  /// contain the generated password. Empty if `admin.password` is set, or if the account existed
  /// before.
  public Optional<String> firstSignIn() {
    return Optional.ofNullable(node.firstSignIn());
  }

  /// Disconnects the clients and stops the node, within a few seconds.
  @Override
  public void close() {
    node.close();
  }
}
