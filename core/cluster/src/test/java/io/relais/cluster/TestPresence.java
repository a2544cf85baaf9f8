package io.relais.cluster;

import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Presence.Standing;
import io.relais.cluster.peer.Roster;
import io.relais.storage.StoreLimits;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds a `Presence`. By default, it describes a healthy member of the cluster n1, n2, n3.
public final class TestPresence {
  public static final UUID CLUSTER = new UUID(0, 1);

  private final String node;
  private Roster roster = roster("n1", "n2", "n3");
  private Standing standing = Standing.MEMBER;
  private long process = 1;
  private boolean isDiskFull;
  private boolean hasLeader = true;
  private boolean isDamaged;
  private boolean wasRepaired;
  private boolean isAside;
  private int diskWaitMillis;
  private long applied;
  private int newestFormat = 5;
  private @Nullable StoreLimits limits;
  private List<Milestone> milestones = List.of();

  private TestPresence(String node) {
    this.node = node;
  }

  public static TestPresence of(String node) {
    return new TestPresence(node);
  }

  public static Presence healthy(String node) {
    return of(node).build();
  }

  public static InetSocketAddress address(String node) {
    return InetSocketAddress.createUnresolved(node + ".invalid", 7881);
  }

  public static Roster roster(String... names) {
    return Roster.ofFounders(
        Stream.of(names).collect(Collectors.toMap(name -> name, TestPresence::address)));
  }

  public TestPresence among(String... names) {
    roster = roster(names);
    return this;
  }

  public TestPresence empty() {
    standing = Standing.EMPTY;
    return this;
  }

  public TestPresence process(long id) {
    process = id;
    return this;
  }

  public TestPresence full() {
    isDiskFull = true;
    return this;
  }

  public TestPresence damaged() {
    isDamaged = true;
    return this;
  }

  public TestPresence leaderless() {
    hasLeader = false;
    return this;
  }

  public TestPresence repaired() {
    wasRepaired = true;
    return this;
  }

  public TestPresence aside() {
    isAside = true;
    return this;
  }

  public TestPresence diskWait(int millis) {
    diskWaitMillis = millis;
    return this;
  }

  public TestPresence applied(long index) {
    applied = index;
    return this;
  }

  public TestPresence milestones(Milestone... all) {
    milestones = List.of(all);
    return this;
  }

  public TestPresence limits(StoreLimits configured, int format) {
    limits = configured;
    newestFormat = format;
    return this;
  }

  public Presence build() {
    return new Presence(
        node,
        standing,
        CLUSTER.toString(),
        hasLeader,
        isDiskFull,
        roster,
        true,
        "",
        0,
        Presence.OWN_LOG,
        newestFormat,
        applied,
        limits,
        new Health(
            process,
            isDamaged,
            wasRepaired,
            isAside,
            diskWaitMillis,
            milestones,
            0,
            -1,
            Long.MAX_VALUE));
  }
}
