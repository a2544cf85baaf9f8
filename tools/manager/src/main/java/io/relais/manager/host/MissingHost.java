package io.relais.manager.host;

import java.io.IOException;
import java.util.function.Consumer;

/// A machine that the manager cannot connect to, for example because Terraform has yet to create
/// it.
public record MissingHost(String reason) implements Host {
  private IOException missing() {
    return new IOException(reason);
  }

  @Override
  public Programs.Result run(Script script, boolean privileged, Consumer<String> lines)
      throws IOException {
    throw missing();
  }

  @Override
  public int reach(int port) throws IOException {
    throw missing();
  }

  @Override
  public ProcessBuilder shell() throws IOException {
    throw missing();
  }

  @Override
  public void close() {}
}
