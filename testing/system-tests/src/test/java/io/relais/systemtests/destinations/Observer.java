package io.relais.systemtests.destinations;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;

/// Watches all destinations while the test waits, and fails as soon as an observation breaks an
/// invariant.
///
/// Owner: the test's thread.
final class Observer {
  /// The limit for the bytes on a cable, as a multiple of the published bytes. It leaves room for
  /// the protocol, for batches that time out or are split, and for retries of refused messages. A
  /// limit in seconds would fail on a busy machine.
  private static final int WORK_FACTOR_MAX = 15;

  interface Condition {
    boolean holds(Destination destination, Observation observation);
  }

  private final Nodes nodes;
  private final List<Destination> destinations;
  private final Map<Destination, Observation> latest = new LinkedHashMap<>();
  private final Set<Destination> cut = new HashSet<>();
  private final Map<Destination, Nodes.Term> failingIn = new HashMap<>(); // only those that are cut
  private long publishedBefore;

  Observer(Nodes nodes, List<Destination> destinations) {
    this.nodes = nodes;
    this.destinations = destinations;
  }

  /// Starts a new account of the work, so that one cheap round cannot pay for another.
  void beginRound() {
    publishedBefore = nodes.publishedBytes();
    destinations.forEach(destination -> destination.cable().carried.set(0));
  }

  void onCut(Destination destination) {
    cut.add(destination);
  }

  void onRepaired(Destination destination) {
    cut.remove(destination);
    failingIn.remove(destination);
  }

  /// Waits until the condition holds for all destinations.
  void until(String goal, Condition condition) {
    Map<Destination, String> behind = new LinkedHashMap<>();
    long startNanos = System.nanoTime();
    try {
      await(goal)
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(200))
          .atMost(TIMEOUT.multipliedBy(2)) // a pause between retries can last a minute
          .until(
              () -> {
                if (!observe()) {
                  return false;
                }
                behind.clear();
                latest.forEach(
                    (destination, observation) -> {
                      if (!condition.holds(destination, observation)) {
                        behind.put(destination, observation.toString());
                      }
                    });
                return behind.isEmpty();
              });
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("Waited in vain until %s: %s".formatted(goal, behind), e);
    }
    System.out.printf("After %d ms, %s%n", (System.nanoTime() - startNanos) / 1_000_000, goal);
  }

  /// @return false if the observations are outdated, because of an election or a new message
  private boolean observe() throws Exception {
    Nodes.Term term = nodes.term();
    Map<Destination, Observation> all = Observation.ofAll(destinations, nodes, term);
    if (all == null || !term.equals(nodes.term())) {
      return false;
    }
    latest.putAll(all);
    latest.forEach((destination, observation) -> check(destination, observation, term));
    if (latest.entrySet().stream()
        .anyMatch(entry -> !cut.contains(entry.getKey()) && isHolding(entry.getValue()))) {
      nodes.publish(List.of(Device.GOOD));
      return false;
    }
    return true;
  }

  /// A new leader may find only refused messages. It holds them until the server accepts another.
  private boolean isHolding(Observation observation) {
    return observation.isFailing()
        && !observation.waiting().isEmpty()
        && observation.waiting().stream().allMatch(number -> nodes.deviceOf(number) != Device.GOOD);
  }

  private void check(Destination destination, Observation seen, Nodes.Term term) {
    String where = destination + " has " + seen;
    assertThat(seen.report().backlog())
        .as("the backlog counts every waiting message; %s", where)
        .isGreaterThanOrEqualTo(seen.waiting().size());
    assertThat(seen.setAside().values()).as("reasons; %s", where).noneMatch(String::isBlank);
    if (destination.server().storesOnce()) {
      assertThat(seen.arrivals()).as("rows; %s", where).doesNotHaveDuplicates();
    }
    if (seen.isFailing() && cut.contains(destination)) {
      failingIn.put(destination, term);
    } else {
      assertThat(failingIn.get(destination))
          .as("the term in which it was failing, although it is still cut; %s", where)
          .isNotEqualTo(term);
    }
    assertThat(destination.cable().carried.get())
        .as("bytes on the cable; %s", where)
        .isLessThanOrEqualTo(WORK_FACTOR_MAX * (nodes.publishedBytes() - publishedBefore));
  }

  /// Returns the bytes on each cable in this round, as a multiple of the published bytes.
  String work() {
    double published = (double) (nodes.publishedBytes() - publishedBefore);
    return destinations.stream()
        .map(
            destination ->
                "%s %.1f"
                    .formatted(
                        destination.name(), destination.cable().carried.doubleValue() / published))
        .collect(Collectors.joining(", "));
  }

  Observation latest(Destination destination) {
    return requireNonNull(latest.get(destination));
  }
}
