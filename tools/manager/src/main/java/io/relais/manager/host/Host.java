package io.relais.manager.host;

import java.io.IOException;
import java.util.function.Consumer;

/// A machine that runs scripts.
///
/// Owner: any thread.
public interface Host extends AutoCloseable {
  /// @param privileged whether to run with the privileges needed to install Relais
  /// @throws IOException if the machine cannot be reached, or the script times out
  Programs.Result run(Script script, boolean privileged, Consumer<String> lines) throws IOException;

  /// Returns a loopback port on this machine that leads to the given loopback port on the host.
  int reach(int port) throws IOException;

  /// Returns the command that opens an interactive shell on the host.
  ProcessBuilder shell() throws IOException;

  @Override
  void close() throws IOException;
}
