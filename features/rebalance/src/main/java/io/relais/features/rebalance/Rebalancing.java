package io.relais.features.rebalance;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Rebalance;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Balances the clients across the nodes in rounds. Most clients reconnect wherever their load
/// balancer sends them, so each round recounts the clients, and another round follows only if the
/// previous round has helped.
///
/// It first moves only a few clients as a trial, and continues once they have reconnected. It
/// pauses while any moved client has been offline for [#LATE_AFTER], and stops if a client does not
/// reconnect.
///
/// Owner: the `relais-rebalance` thread. [#status] and [#stop] may be called from any thread.
final class Rebalancing {
  private static final Logger LOG = LoggerFactory.getLogger(Rebalancing.class);

  private static final Duration STEP = Duration.ofSeconds(1);

  /// The rebalancing pauses while a moved client has been offline for this long. This equals the
  /// time that the client has to reconnect before its will is published.
  private static final Duration LATE_AFTER = Duration.ofSeconds(10);

  /// The rebalancing stops if a moved client has been offline for this long. Some devices wait ten
  /// seconds or more before they reconnect.
  private static final Duration LOST_AFTER = Duration.ofSeconds(30);

  private static final int TRIAL_CLIENTS = 3;
  private static final int NAMED_CLIENTS_MAX = 3;
  private static final int TOLERATED_CLIENTS = 2;
  private static final int TOLERATED_PERCENT = 5;
  private static final int GAIN_PERCENT_MIN = 5;
  private static final int ROUNDS_MAX = 50;

  /// @param address the address at which clients reach the node, or empty if it is unknown
  record Load(String node, String address, int clients) {}

  interface Cluster extends AwaitedClients.Sessions {
    /// Returns the number of connected clients on each node that accepts clients.
    List<Load> loads() throws IOException;

    /// Makes the node `from` disconnect some of its clients, so that they reconnect to `address`.
    ///
    /// @return the IDs of the clients that were disconnected
    List<String> send(String from, String address, int clients) throws IOException;
  }

  private record Move(String from, Load to, int clients) {}

  private final Cluster cluster;
  private final int perSecond;
  private final Deque<Move> moves = new ArrayDeque<>();
  private final AwaitedClients awaited;
  private boolean hasPassedTrial;
  // the nodes that have too few clients, with their client counts before this round
  private List<Load> receivers = List.of();
  private long previousDeficit;
  private int rounds;
  private int sent; // guarded by the lock, like the next three fields
  private boolean isRunning = true;
  private @Nullable String problem;
  private @Nullable Integer lost;

  Rebalancing(Cluster cluster, int perSecond) {
    this.cluster = cluster;
    this.perSecond = perSecond;
    this.awaited = new AwaitedClients(cluster);
  }

  /// @return the delay before the next step
  Duration step(long nowNanos) {
    try {
      if (status().running()) {
        advance(cluster.loads(), nowNanos);
      }
    } catch (IOException | ApiException e) {
      stop(String.valueOf(e.getMessage()));
    }
    return status().running() ? STEP : Worker.UNTIL_WOKEN;
  }

  private void advance(List<Load> loads, long nowNanos) throws IOException {
    awaited.removeReturned(total(loads), nowNanos);
    hasPassedTrial |= awaited.isEmpty() && status().sent() > 0;
    if (awaited.hasAnyOfflineFor(LOST_AFTER, nowNanos)) {
      stopBecauseOf(awaited.clientIds());
    } else if (!mustWait(nowNanos) && (!moves.isEmpty() || plan(loads))) {
      move(loads, nowNanos);
    }
  }

  /// Whether to wait before moving more clients. After the trial with the first few clients, and
  /// after each round, all moved clients must reconnect first. Within a round, it waits only while
  /// a client has been offline for [#LATE_AFTER].
  private boolean mustWait(long nowNanos) {
    return hasPassedTrial && !moves.isEmpty()
        ? awaited.hasAnyOfflineFor(LATE_AFTER, nowNanos)
        : !awaited.isEmpty();
  }

  /// @return whether another round was planned
  private boolean plan(List<Load> loads) throws IOException {
    if (loads.size() < 2) {
      throw new IOException("fewer than two nodes of this version are ready");
    }
    int share = total(loads) / loads.size();
    IntSummaryStatistics deficits =
        loads.stream().mapToInt(load -> Math.max(0, share - load.clients)).summaryStatistics();
    if (deficits.getMax() <= Math.max(TOLERATED_CLIENTS, share * TOLERATED_PERCENT / 100)) {
      stop(null);
      return false;
    }
    if (arrivals(loads) * 100 < previousDeficit * GAIN_PERCENT_MIN) {
      throw new IOException(
          "the clients are not reconnecting to the less loaded nodes; use a load balancer, or give the"
              + " clients all node addresses");
    }
    if (++rounds > ROUNDS_MAX) {
      throw new IOException("the nodes are not balanced after " + ROUNDS_MAX + " rounds");
    }
    previousDeficit = deficits.getSum();
    receivers = loads.stream().filter(load -> load.clients < share).toList();
    Map<String, Integer> surplus = new TreeMap<>();
    loads.forEach(load -> surplus.put(load.node, load.clients - share));
    for (Load to : receivers) {
      int deficit = share - to.clients;
      for (Map.Entry<String, Integer> from : surplus.entrySet()) {
        int clients = Math.min(deficit, from.getValue());
        if (clients > 0) {
          moves.add(new Move(from.getKey(), to, clients));
          from.setValue(from.getValue() - clients);
          deficit -= clients;
        }
      }
    }
    return true;
  }

  private static int total(List<Load> loads) {
    return loads.stream().mapToInt(Load::clients).sum();
  }

  private long arrivals(List<Load> loads) {
    return receivers.stream()
        .flatMapToLong(
            before ->
                loads.stream()
                    .filter(now -> now.node.equals(before.node))
                    .mapToLong(now -> (long) now.clients - before.clients))
        .sum();
  }

  private void move(List<Load> loads, long nowNanos) throws IOException {
    int left = hasPassedTrial ? perSecond : Math.min(perSecond, TRIAL_CLIENTS);
    while (left > 0 && !moves.isEmpty()) {
      Move next = moves.removeFirst();
      if (loads.stream().noneMatch(load -> load.node.equals(next.to.node))) {
        throw new IOException("the node " + next.to.node + " is no longer ready");
      }
      int clients = Math.min(left, next.clients);
      List<String> clientIds = cluster.send(next.from, next.to.address, clients);
      awaited.add(clientIds, total(loads), nowNanos);
      count(clientIds.size());
      left -= clients;
      if (clients < next.clients) {
        moves.addLast(new Move(next.from, next.to, next.clients - clients));
      }
    }
  }

  private synchronized void count(int clients) {
    sent += clients;
  }

  private synchronized void stopBecauseOf(List<String> missing) {
    if (isRunning) {
      lost = missing.size();
      stop(
          "%d of %d moved clients have not reconnected (%s%s); check that they reconnect automatically"
              .formatted(
                  missing.size(),
                  sent,
                  String.join(", ", missing.stream().limit(NAMED_CLIENTS_MAX).toList()),
                  missing.size() > NAMED_CLIENTS_MAX ? " and others" : ""));
    }
  }

  /// @param reason why the rebalancing stops, or null if the nodes are balanced
  synchronized void stop(@Nullable String reason) {
    if (isRunning) {
      isRunning = false;
      problem = reason;
      LOG.info(
          "Rebalancing has ended after {} clients: {}",
          sent,
          requireNonNullElse(reason, "the nodes are balanced"));
    }
  }

  synchronized Rebalance status() {
    return new Rebalance(isRunning, sent, problem, lost);
  }
}
