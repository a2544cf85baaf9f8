package io.relais.manager.host;

import java.io.IOException;
import java.util.function.Consumer;

/// A machine that Terraform has yet to create.
public final class MissingHost implements Host {
  private static IOException missing() {
    return new IOException("it has no machine yet; `relais manager install` creates one");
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
