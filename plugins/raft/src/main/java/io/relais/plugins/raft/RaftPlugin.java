package io.relais.plugins.raft;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Lets the nodes of a cluster agree on their log, with Apache Ratis.
public final class RaftPlugin implements Plugin {
  @Override
  public String name() {
    return "raft";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("raft", "Raft", Raft.class));
  }
}
