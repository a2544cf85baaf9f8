package io.relais.plugins.raft;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.LogLinks;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The connections over which a node replicates its Raft log in tests. They can drop responses.
final class TestLinks implements LogLinks, Peers.Duties, AutoCloseable {
  /// Tests each response that this node receives. If the result is false, the response is lost and
  /// its connection fails.
  volatile Predicate<byte[]> passes = _ -> true;

  private final String node;
  private final Peers peers;

  TestLinks(String node, Map<String, InetSocketAddress> members) {
    this.node = node;
    try {
      peers = new Peers(node, requireNonNull(members.get(node)), members, null, this);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public LogLinks.Line open(String member) throws IOException {
    LogLinks.Line real = peers.logLinks().open(member);
    return new LogLinks.Line() {
      @Override
      public void send(byte[] frame) throws IOException {
        real.send(frame);
      }

      @Override
      public byte[] receive(int bytesMax, Duration timeout) throws IOException {
        byte[] response = real.receive(bytesMax, timeout);
        if (!passes.test(response)) {
          throw new EOFException();
        }
        return response;
      }

      @Override
      public void close() {
        real.close();
      }
    };
  }

  @Override
  public void setServer(LogLinks.@Nullable Server server) {
    peers.logLinks().setServer(server);
  }

  @Override
  public Presence presence() {
    return new Presence(
        node,
        Presence.Standing.MEMBER,
        "c",
        true,
        false,
        new Roster(0, 2, Map.of()),
        true,
        "",
        0,
        "raft",
        2,
        -1,
        null,
        new Health(1, false, false, false, 0, List.of(), 0, -1, Long.MAX_VALUE));
  }

  @Override
  public boolean onEntry(byte[] entry) {
    return false;
  }

  @Override
  public String onChange(Peers.Change change, String member) {
    return "nothing changes here";
  }

  @Override
  public void close() {
    peers.close();
  }
}
