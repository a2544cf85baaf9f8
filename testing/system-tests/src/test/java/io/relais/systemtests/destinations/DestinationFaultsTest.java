package io.relais.systemtests.destinations;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.destinations.Destination.Kind.SINK;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends one stream of messages to every kind of destination, through faults of the lines, the
/// servers and the cluster. The [Observer] checks the reported state and the work all the time.
///
/// In three rounds, each destination gets each [LineFault], and the cluster gets each
/// [ClusterFault]. The seed decides their order, and where the refused messages are.
@Tag("servers")
class DestinationFaultsTest {
  private static final long SEED = Long.getLong("relais.seed", 1);

  /// The smallest backlog takes longer than [Destination#RESPONSE_TIMEOUT] on a slow line.
  private static final int BACKLOG_MESSAGES = 400;

  private static final int SLOW_BYTES_PER_SECOND = 150_000;

  private enum LineFault {
    OUTAGE,
    SLOW_LINE,
    /// Replies first miss the timeout, so that stored batches are sent again. Then they are slow.
    SLOW_REPLIES
  }

  private enum ClusterFault {
    LEADER_CHANGE,
    LEADER_CRASH,
    RESTART
  }

  @TempDir Path folder;
  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final Destinations destinations = new Destinations();
  private Nodes nodes;
  private Observer observer;

  @BeforeEach
  void start() throws Exception {
    destinations.start(folder);
    nodes = new Nodes(cluster, destinations.settings());
    observer = new Observer(nodes, destinations.all());
  }

  @AfterEach
  void stop() throws IOException {
    destinations.close();
  }

  @Test
  @Tag("release")
  void each_message_arrives_or_is_set_aside_and_the_reported_state_is_true() throws Exception {
    run(new Random(SEED), BACKLOG_MESSAGES);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5})
  @Tag("release")
  void a_larger_backlog_needs_no_more_work_per_message(int factor) throws Exception {
    run(new Random(SEED * 100 + factor), factor * BACKLOG_MESSAGES);
  }

  private void run(Random random, int backlog) throws Exception {
    Map<Destination, List<LineFault>> lineFaults = new LinkedHashMap<>();
    destinations
        .all()
        .forEach(
            destination ->
                lineFaults.put(destination, shuffled(List.of(LineFault.values()), random)));
    observer.beginRound();
    nodes.publish(Collections.nCopies(BACKLOG_MESSAGES / 2, Device.GOOD));
    publishWithRefusals(random);
    observer.until("the first refused messages are set aside", (_, seen) -> seen.isDrained());

    for (ClusterFault clusterFault : shuffled(List.of(ClusterFault.values()), random)) {
      Map<Destination, LineFault> faults = new LinkedHashMap<>();
      lineFaults.forEach((destination, left) -> faults.put(destination, left.removeFirst()));
      System.out.printf("Seed %d: %s with %s%n", SEED, clusterFault, faults);
      runRound(faults, clusterFault, backlog, random);
    }

    fixRefusals();
    nodes.transferLeadership(random);
    observer.until("the next leader has nothing to send", (_, seen) -> seen.isDrained());
    assertThatSetAsideAre(Set.of(Device.BROKEN));
  }

  private void runRound(
      Map<Destination, LineFault> faults, ClusterFault clusterFault, int backlog, Random random)
      throws IOException {
    observer.beginRound();
    for (var fault : faults.entrySet()) {
      begin(fault.getValue(), fault.getKey());
    }
    nodes.publish(Collections.nCopies(backlog, Device.GOOD));
    faults.forEach(
        (destination, fault) -> {
          if (fault == LineFault.SLOW_LINE) {
            destination.cable().reconnect();
          }
        });
    observer.until(
        "the slow destinations have drained, and the others are failing",
        (destination, seen) -> {
          if (destination.cable().replyDelay.equals(TIMEOUT)) {
            if (seen.isFailing()) {
              destination.cable().replyDelay = Duration.ofMillis(20);
            }
            return false;
          }
          return faults.get(destination) == LineFault.OUTAGE ? seen.isFailing() : seen.isDrained();
        });

    publishWithRefusals(random);
    switch (clusterFault) {
      case LEADER_CHANGE -> nodes.transferLeadership(random);
      case LEADER_CRASH -> nodes.crashLeader();
      case RESTART -> nodes.restartAll();
    }
    observer.until(
        "the next leader reports the outages",
        (destination, seen) -> faults.get(destination) != LineFault.OUTAGE || seen.isFailing());

    for (Destination destination : faults.keySet()) {
      observer.onRepaired(destination);
      destination.cable().repair();
    }
    observer.until("all have drained after the repair", (_, seen) -> seen.isDrained());
    assertThatSetAsideAre(Set.of(Device.FIXABLE, Device.BROKEN));
    System.out.println("Bytes on the cable per published byte: " + observer.work());
  }

  private void begin(LineFault fault, Destination destination) throws IOException {
    switch (fault) {
      case OUTAGE -> {
        destination.cable().cut();
        observer.onCut(destination);
      }
      case SLOW_LINE -> {
        destination.cable().cut(); // until there is a backlog, however slowly it is published
        destination.cable().bytesPerSecond = SLOW_BYTES_PER_SECOND;
      }
      case SLOW_REPLIES -> destination.cable().replyDelay = TIMEOUT;
    }
  }

  /// The last message is good, because Relais sets nothing aside until a later message is accepted.
  private void publishWithRefusals(Random random) {
    List<Device> devices = new ArrayList<>(Collections.nCopies(30, Device.GOOD));
    devices.addAll(Collections.nCopies(random.nextInt(3, 6), Device.FIXABLE));
    devices.add(Device.BROKEN);
    Collections.shuffle(devices, random);
    devices.add(Device.GOOD);
    nodes.publish(devices);
  }

  private void fixRefusals() throws Exception {
    for (Destination destination : destinations.all()) {
      destination.server().acceptFixable();
    }
    observer.until(
        "the sinks have sent the fixable messages by themselves",
        (destination, seen) -> destination.kind() != SINK || keepsOnlyBroken(seen));

    for (Destination destination : destinations.all()) {
      if (destination.kind() != SINK) {
        assertThatSetAsideAre(destination, Set.of(Device.FIXABLE, Device.BROKEN));
        nodes.post(destination.setAsidePath() + "/retry", "");
      }
    }
    observer.until("the others have sent them on request", (_, seen) -> keepsOnlyBroken(seen));
  }

  private boolean keepsOnlyBroken(Observation seen) {
    return seen.isDrained()
        && seen.setAside().keySet().stream()
            .allMatch(number -> nodes.deviceOf(number) == Device.BROKEN);
  }

  private void assertThatSetAsideAre(Set<Device> refused) {
    destinations.all().forEach(destination -> assertThatSetAsideAre(destination, refused));
  }

  /// Checks that the acknowledged messages of these devices are set aside with the server's reason,
  /// and that all others have arrived.
  private void assertThatSetAsideAre(Destination destination, Set<Device> refused) {
    Observation seen = observer.latest(destination);
    Set<Integer> arrived = Set.copyOf(seen.arrivals());
    for (int number : nodes.acknowledged()) {
      Device device = nodes.deviceOf(number);
      String message =
          "message %d of the %s device at the %s".formatted(number, device.id(), destination);
      assertThat(arrived.contains(number))
          .as("%s has arrived", message)
          .isEqualTo(!refused.contains(device));
      if (refused.contains(device)) {
        assertThat(seen.setAside().get(number))
            .as("the reason for %s", message)
            .containsIgnoringCase(destination.server().refusal());
      }
    }
  }

  private static <T> List<T> shuffled(List<T> values, Random random) {
    List<T> all = new ArrayList<>(values);
    Collections.shuffle(all, random);
    return all;
  }
}
