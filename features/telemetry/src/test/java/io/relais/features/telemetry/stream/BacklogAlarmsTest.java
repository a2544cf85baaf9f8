package io.relais.features.telemetry.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.spi.Units;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.MountUsage;
import io.relais.storage.State;
import io.relais.storage.Streams;
import io.relais.storage.table.HeapTables;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The disk holds 100 messages, so a backlog is full at 80.
class BacklogAlarmsTest {
  private static final int MESSAGE_BYTES = 100_000;

  private final State state =
      State.open(
          new HeapTables(),
          (Effects)
              Proxy.newProxyInstance(
                  Effects.class.getClassLoader(),
                  new Class<?>[] {Effects.class},
                  (_, _, _) -> false),
          _ -> {});
  private final BacklogAlarms alarms = new BacklogAlarms(state.streams(), state.replayStreams());
  private Duration backlogAge = Units.NEVER;
  private long now = 1_000_000;

  BacklogAlarmsTest() {
    setDisk(100);
  }

  private void apply(Command command) {
    var _ = state.apply(command, now);
    state.commit(now);
  }

  private void setDisk(long messages) {
    apply(new Command.SetDiskCapacity(messages * MESSAGE_BYTES));
  }

  private static List<Command.WantedStream> stream(String name, String... followers) {
    return List.of(new Command.WantedStream(name, 1, "a/#", List.of(followers)));
  }

  private void setRule(String... destinations) {
    apply(new Command.WantStreams("", stream("plant", destinations)));
  }

  private void publish(int count) {
    // The stream adds a few bytes to each message.
    var message = Message.of("a/x", new byte[MESSAGE_BYTES - 50], 1, false);
    for (int i = 0; i < count; i++) {
      apply(new Command.RecordMessage(message, now));
    }
  }

  private String after(int minutes) {
    now += minutes * 60_000L;
    return alarms.troubles(backlogAge, now).stream()
        .map(trouble -> trouble.subject() + ": " + trouble.message())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void a_backlog_is_reported_when_it_is_half_full_and_when_it_is_full() {
    setRule("db");
    publish(39);
    assertThat(after(0)).isEmpty();

    publish(6);
    assertThat(after(2))
        .startsWith("plant: 45 messages (4 MiB) are waiting for db, the oldest for 120 s")
        .contains("full in about 12 min");
    publish(35);
    assertThat(after(1)).contains("the backlog is full, so");
  }

  @Test
  void a_full_backlog_has_an_alarm_of_its_own_until_there_is_clearly_room() {
    setRule("db");
    publish(78);
    assertThat(names()).containsExactly("backlog-high");

    publish(2);
    assertThat(names()).containsExactly("backlog-high", "backlog-full");
    setDisk(102);
    assertThat(names()).containsExactly("backlog-high", "backlog-full");
    setDisk(120);
    assertThat(names()).containsExactly("backlog-high");
  }

  @Test
  void a_half_full_backlog_is_reported_until_it_is_clearly_below_half() {
    setRule("db");
    publish(41);
    assertThat(names()).containsExactly("backlog-high");

    setDisk(110);
    assertThat(names()).containsExactly("backlog-high");
    setDisk(130);
    assertThat(names()).isEmpty();
    setDisk(110);
    assertThat(names()).isEmpty();
  }

  private List<String> names() {
    return alarms.troubles(backlogAge, now).stream().map(found -> found.kind().name()).toList();
  }

  @Test
  void a_backlog_that_has_stopped_growing_gets_no_forecast() {
    setRule("db");
    assertThat(after(0)).isEmpty();
    publish(50);
    var _ = after(60);

    assertThat(after(60)).contains("is not growing").doesNotContain("full in");
  }

  @Test
  void the_messages_of_a_paused_destination_are_left_out() {
    setRule("db", "removed");
    publish(60);
    apply(new Command.Followed(1, "db", 60, 0, 0, 0));
    setRule("db");
    assertThat(after(600)).isEmpty();

    publish(20);

    assertThat(after(1))
        .startsWith("plant: 20 messages (1 MiB) are waiting for db; ")
        .contains("full in about 1 min");
  }

  @Test
  void a_configured_limit_is_reported_before_and_after_it_deletes_from_a_paused_backlog() {
    backlogAge = Duration.ofHours(1);
    setRule("db", "removed");
    publish(1);
    apply(new Command.Followed(1, "db", 1, 0, 0, 0));
    setRule("db");
    assertThat(after(29)).isEmpty();
    assertThat(after(2)).contains("waiting for removed", "will delete the oldest");

    apply(new Command.TrimStreams(Long.MAX_VALUE, now));

    assertThat(after(0)).contains("is deleting the oldest");
    assertThat(after(2)).isEmpty();
  }

  @Test
  void a_webhook_is_named_without_the_name_of_its_stream() {
    apply(new Command.WantFeatureStreams("$webhook/", "", stream("$webhook/crm@acme", "webhook")));

    publish(50);

    assertThat(after(1))
        .startsWith("webhook crm: 50 messages (4 MiB) are waiting for the webhook crm,");
  }

  @Test
  void a_webhook_is_reported_before_it_fills_its_tenant() {
    var tenant = new MountUsage();
    tenant.limit(10 * MESSAGE_BYTES, false);
    state.countFor(Map.of("a/", tenant));
    apply(new Command.WantFeatureStreams("$webhook/", "", stream("$webhook/crm@a", "webhook")));
    publish(4);
    assertThat(after(1)).isEmpty();

    publish(2);
    assertThat(after(1)).contains("full in about 2 min", "tenant's stored-bytes");
    publish(3);
    assertThat(after(1)).contains("the backlog is full, so", "tenant's stored-bytes");
  }

  @Test
  void a_replay_stream_is_reported_unless_its_size_limit_stops_it_in_time() {
    apply(new Command.WantReplayStreams("", stream("$replay/plant", Streams.REPLAY)));
    publish(50);
    setDisk(50);
    assertThat(after(1)).startsWith("stream plant: the stream holds 50 messages (4 MiB)");

    apply(new Command.TrimReplayStreams(60 * MESSAGE_BYTES, List.of()));
    assertThat(after(1)).isEmpty();

    setDisk(10);
    assertThat(after(1)).contains("the stream is full, so");
  }
}
