package io.relais.cluster.log;

import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets the simulation use the real leader election ([Leadership]) for a replicated log on an
/// external server, without the threads of an [ExternalLog]. The leader is determined from the
/// heartbeats that the nodes write to that log.
///
/// Owner: the simulation's thread.
public final class Heartbeats {
  private final String node;
  private final Clock clock;
  private final Leadership leadership;

  public Heartbeats(String node, Supplier<Set<String>> members, Clock clock) {
    this.node = node;
    this.clock = clock;
    this.leadership = new Leadership(node, members);
  }

  /// Creates a heartbeat of this node. To deliver it, pass each receiving node to the returned
  /// consumer.
  public Consumer<Heartbeats> next() {
    var record =
        new LogRecord(
            new UUID(0, 0),
            LogRecord.Kind.HEARTBEAT,
            0,
            node,
            clock.nanos(),
            0,
            leadership.claim(),
            LogRecord.NO_ENTRY);
    return reader -> reader.leadership.onRecord(record, reader == this, reader.clock.nanos());
  }

  public @Nullable String leader() {
    return leadership.leader(clock.nanos());
  }

  public Set<String> silent(Duration since) {
    return new TreeSet<>(leadership.silent(since, clock.nanos()));
  }
}
