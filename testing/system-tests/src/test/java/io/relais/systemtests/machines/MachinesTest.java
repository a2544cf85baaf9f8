package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.storage.DataDirectory;
import io.relais.systemtests.machines.HistoryWorkload.Shape;
import io.relais.systemtests.machines.HistoryWorkload.Step;
import io.relais.systemtests.machines.Workload.Kind;
import io.relais.systemtests.machines.Workload.Messages;
import io.relais.systemtests.machines.Workload.Subscribers;
import io.relais.systemtests.machines.Workload.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that a node keeps its guarantees on machines of any size. See
/// docs/internals/machine-tests.md.
@Tag("faults")
class MachinesTest {
  private static final int MEGABYTE = 1_000_000;

  @Test
  @Tag("release")
  void a_node_with_512_mib_sends_an_image_to_a_thousand_slow_tls_devices() throws IOException {
    check(
        new Machine(4, 512, false, 1),
        Kind.LIVE,
        new Messages(1, MEGABYTE, 1, 1, false),
        new Subscribers(1_000, 1_000, 0, Transport.TLS, MQTT_3_1_1, false, false));
  }

  /// Uses a 10 MB payload, because a payload of 1 MB fits entirely into the buffers of a loopback
  /// socket.
  @Test
  @Tag("release")
  void a_payload_larger_than_the_socket_buffers_is_not_copied_for_each_tls_device()
      throws IOException {
    check(
        new Machine(2, 512, false, 1),
        Kind.LIVE,
        new Messages(1, 10 * MEGABYTE, 1, 1, false),
        new Subscribers(20, 20, 0, Transport.TLS, MQTT_5, false, false));
  }

  @Test
  @Tag("release")
  void a_thousand_devices_subscribe_to_a_large_retained_message_at_once() throws IOException {
    check(
        new Machine(2, 512, false, 1),
        Kind.RETAINED,
        new Messages(1, MEGABYTE, 1, 1, false),
        new Subscribers(1_000, 1_000, 0, Transport.UNIX, MQTT_3_1_1, false, false));
  }

  @Test
  @Tag("release")
  void different_large_messages_are_sent_in_turn_although_some_devices_stall() throws IOException {
    check(
        new Machine(4, 512, false, 1),
        Kind.QUEUED,
        new Messages(150, MEGABYTE, 1, 1, false),
        new Subscribers(150, 0, 40, Transport.UNIX, MQTT_5, true, true));
  }

  @Test
  @Tag("release")
  void one_subscriber_can_use_the_whole_budget_on_64_cores() throws IOException {
    check(
        new Machine(64, 1024, false, 1),
        Kind.LIVE,
        new Messages(50_000, 1_000, 1, 1, false),
        new Subscribers(2, 0, 1, Transport.TCP, MQTT_5, false, false));
  }

  @Test
  @Tag("release")
  void traffic_between_all_loops_of_64_cores_leaves_no_memory_in_use() throws IOException {
    check(
        new Machine(64, 1024, false, 1),
        Kind.LIVE,
        new Messages(4_096, 3_000, 0, 64, true),
        new Subscribers(64, 0, 0, Transport.TCP, MQTT_3_1_1, false, false));
  }

  @Test
  void stalled_subscribers_lose_messages_but_the_others_do_not() throws IOException {
    check(
        new Machine(4, 512, false, 1),
        Kind.LIVE,
        new Messages(5_000, 30_000, 1, 4, true),
        new Subscribers(4, 0, 2, Transport.UNIX, MQTT_5, false, false));
  }

  @Test
  @Tag("release")
  void a_node_with_512_mib_survives_if_several_budgets_are_full_at_once() throws IOException {
    var workload =
        new Workload(
            Kind.LIVE,
            new Messages(150, MEGABYTE, 1, 4, false),
            new Subscribers(50, 50, 10, Transport.TLS, MQTT_5, true, true));
    check(new Scenario(new Machine(4, 512, true, 1), workload, true));
  }

  @Test
  @Tag("release")
  void a_number_is_added_to_thousands_of_long_points_with_the_heap_of_the_helm_chart()
      throws IOException {
    var workload =
        new Workload(
            Kind.LIVE,
            new Messages(1_000, 1_000, 1, 1, false),
            new Subscribers(2, 0, 0, Transport.TCP, MQTT_5, false, false));
    var history =
        new HistoryWorkload(
            Shape.LONG, 5_000, List.of(Step.WRITE, Step.MERGE, Step.IMPORT_NESTED, Step.QUERY));
    check(new Scenario(new Machine(2, 1024, false, 1).forHistory(true), workload, false, history));
  }

  /// Returns a fixed set of seeds by default. With `relais.seed`, returns only that seed. If
  /// `relais.minutes` is set too, returns consecutive seeds from there until the time is up.
  static LongStream seeds() {
    Long first = Long.getLong("relais.seed");
    if (first == null) {
      return LongStream.of(2, 15, 26, 33);
    }
    Long minutes = Long.getLong("relais.minutes");
    if (minutes == null) {
      return LongStream.of(first);
    }
    long endNanos = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
    var scenarioFilter =
        Pattern.compile(System.getProperty("relais.machines.only", "")).asPredicate();
    return LongStream.iterate(first, _ -> System.nanoTime() - endNanos < 0, seed -> seed + 1)
        .filter(seed -> scenarioFilter.test(Scenario.ofSeed(seed).toString()));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("release")
  void a_generated_workload_runs_on_a_generated_machine(long seed) throws IOException {
    try {
      check(Scenario.ofSeed(seed));
    } catch (RuntimeException | AssertionError e) {
      // JUnit reports failures only at the end of a long run
      System.out.printf("Seed %d has failed: %s%n", seed, e);
      throw new AssertionError(
          "%s%nTo repeat it: ./relais test MachinesTest#a_generated_workload_runs_on_a_generated_machine --seed %d"
              .formatted(e.getMessage(), seed),
          e);
    }
  }

  private static void check(Machine machine, Kind kind, Messages messages, Subscribers subscribers)
      throws IOException {
    check(new Scenario(machine, new Workload(kind, messages, subscribers), false));
  }

  static void check(Scenario scenario) throws IOException {
    System.out.println(scenario);
    Path folder = Files.createTempDirectory("relais-machine");
    try (var run = new Run(scenario, folder)) {
      System.out.println(run.check());
    } finally {
      DataDirectory.delete(folder);
    }
  }
}
