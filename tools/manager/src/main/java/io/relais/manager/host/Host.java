package io.relais.manager.host;

import java.io.IOException;
import java.util.function.Consumer;

/// A machine that runs scripts.
///
/// Owner: any thread.
public interface Host extends AutoCloseable {
  /// @param privileged with the rights to install Relais
  /// @throws IOException if the machine cannot be reached, or the time is up
  Programs.Result run(Script script, boolean privileged, Consumer<String> lines) throws IOException;

  /// A port on the loopback of this machine that leads to a port on the loopback of the host.
  int reach(int port) throws IOException;

  /// A shell for the user.
  ProcessBuilder shell() throws IOException;

  @Override
  void close() throws IOException;
}
