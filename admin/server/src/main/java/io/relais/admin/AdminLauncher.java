package io.relais.admin;

import io.relais.node.AdminListener;
import io.relais.node.Node;
import java.io.IOException;

/// Opens the [AdminServer] of a node.
public record AdminLauncher() implements AdminListener.Launcher {
  @Override
  public AdminListener open(Node node) throws IOException {
    return new AdminServer(node);
  }
}
