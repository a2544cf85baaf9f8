package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.api.AlarmSeverity;
import io.relais.api.Channel;
import io.relais.api.Json;
import io.relais.api.StoredField;
import io.relais.broker.control.DocumentStore;
import io.relais.features.alarms.ValueConditions.Condition;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.feature.Trouble;
import io.relais.storage.ClusterFormats;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NotifierTest implements ValueConditions {
  private static final Trouble.Origin FREEZER =
      new Trouble.Origin("freezer", "Too warm", new TreeMap<>());
  private static final Alarm WARM = alarm("value-out-of-range", "freezer");
  private static final Alarm DISK = alarm("disk-nearly-full", null);
  private static final String ALARM_TEXT = "phone: Too warm: -4 °C for 5 minutes";
  private static final String NORMAL_TEXT = "phone: Too warm: back to normal";

  private final MemoryDocuments store = new MemoryDocuments();
  private final Channels channels = new Channels(store, store.secrets());
  private final Incidents incidents = new Incidents(store, store.clock);
  private final List<String> sent = new ArrayList<>();
  private final List<String> headings = new ArrayList<>();
  private final Set<String> down = new HashSet<>();
  private List<String> conditionChannels = List.of("phone");
  private boolean isNormal;
  private boolean isDeleted;
  private int attempts;
  private @Nullable Duration repeat;
  private long watchSeconds = 300;
  private Notifier notifier = start(store);

  private static Alarm alarm(String name, @Nullable String subject) {
    return new Alarm(
        "1",
        name,
        subject,
        null,
        AlarmSeverity.WARNING,
        "it is bad",
        -4,
        -12,
        Instant.EPOCH,
        null,
        "n1");
  }

  private Notifier start(DocumentStore node) {
    return new Notifier(
        node,
        List.of(this),
        channels,
        incidents,
        new NotificationQueue(node, store.clock, this::send, Runnable::run));
  }

  private Notification.@Nullable Partial send(Channel channel, Notification message)
      throws IOException {
    attempts++;
    if (down.contains(channel.name())) {
      throw new IOException("503");
    }
    sent.add(channel.name() + ": " + message.text());
    headings.add(message.priority() + " " + message.title());
    return null;
  }

  @Override
  public @Nullable Condition find(Trouble.Origin origin) {
    var series = new StoredField("freezer", "value", StoredField.tagsOf(Map.of()));
    return isDeleted
        ? null
        : new Condition(
            conditionChannels,
            new Alarm.Watch("Too warm", series, "°C", false, watchSeconds),
            repeat);
  }

  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public boolean isNormal(Trouble.Origin origin) {
    return isNormal;
  }

  @Override
  public Set<String> channels() {
    return Set.copyOf(conditionChannels);
  }

  @BeforeEach
  void addChannels() {
    addChannel("phone", "a", false);
    addChannel("ops", "b", true);
  }

  private void addChannel(String name, String topic, boolean nodeAlarms) {
    channels.put(
        name,
        new Channel(name, Channel.Kind.MQTT, "", topic, null, "", "", false, nodeAlarms, null));
  }

  private void runFor(int seconds, Alarm... active) {
    for (int i = 0; i < seconds; i++) {
      store.clock.advance(Duration.ofSeconds(1));
      if (notifier.onActiveAlarms(List.of(active), Map.of("freezer", FREEZER))) {
        notifier.step();
      }
    }
  }

  @Test
  void an_alarm_is_sent_once_and_its_end_only_when_the_value_is_known_to_be_normal() {
    runFor(10, WARM);
    runFor(600);
    assertThat(sent).containsExactly(ALARM_TEXT);
    isNormal = true;
    runFor(3);
    assertThat(sent).containsExactly(ALARM_TEXT, NORMAL_TEXT);
    assertThat(notifier.onActiveAlarms(List.of(), Map.of())).as("work when idle").isFalse();
  }

  @Test
  void an_alarm_that_lasts_only_between_two_steps_is_sent() {
    notifier.onActiveAlarms(List.of(WARM), Map.of("freezer", FREEZER));
    runFor(1);
    assertThat(sent).containsExactly(ALARM_TEXT);
  }

  @Test
  void an_alarm_about_the_node_ends_after_a_minute_without_it() {
    runFor(2, DISK);
    runFor(59);
    runFor(1, DISK);
    runFor(59);
    assertThat(sent).containsExactly("ops: Relais on n1, disk nearly full: it is bad");
    runFor(3);
    assertThat(sent).hasSize(2).last().asString().endsWith("back to normal");
  }

  @Test
  void a_value_alarm_from_an_earlier_leader_is_not_sent_as_a_node_alarm() {
    runFor(3, alarm("value-missing", "cellar"));
    assertThat(sent).isEmpty();
  }

  @Test
  void only_a_leader_with_a_quorum_notifies_and_the_next_leader_repeats_nothing() {
    store.hasQuorum = false;
    runFor(3, WARM);
    store.hasQuorum = true;
    store.leads = false;
    runFor(3, WARM);
    assertThat(sent).isEmpty();
    store.leads = true;
    runFor(3, WARM);
    notifier = start(store);
    runFor(3, WARM);
    assertThat(sent).containsExactly(ALARM_TEXT);
  }

  @Test
  void a_muted_alarm_is_sent_when_the_mute_expires() {
    incidents.mute(WARM, Duration.ofMinutes(10));
    runFor(599, WARM);
    assertThat(sent).isEmpty();
    runFor(1, WARM);
    assertThat(sent).containsExactly(ALARM_TEXT);
  }

  @Test
  void an_acknowledgement_ends_with_its_incident() {
    runFor(1, WARM);
    incidents.acknowledge(WARM, "ann");
    assertThat(incidents.described(WARM).acknowledgedBy()).isEqualTo("ann");
    isNormal = true;
    runFor(1);
    assertThat(incidents.described(WARM).acknowledgedBy()).isNull();
  }

  @Test
  void a_deleted_condition_is_not_reported_as_back_to_normal() {
    runFor(2, WARM);
    isDeleted = true;
    runFor(2);
    assertThat(sent).containsExactly(ALARM_TEXT);
    assertThat(incidents.watches()).isEmpty();
  }

  @Test
  void a_channel_that_is_down_is_retried_rarely_and_delays_no_other_channel() {
    conditionChannels = List.of("phone", "ops");
    down.add("phone");
    runFor(3_600, WARM);
    assertThat(sent).singleElement().asString().startsWith("ops");
    assertThat(notifier.problems()).isEqualTo(Map.of("phone", "503"));
    assertThat(attempts).isBetween(55, 130);
    down.clear();
    runFor(63, WARM);
    assertThat(sent).hasSize(2).last().asString().startsWith(ALARM_TEXT).endsWith(" ago)");
    assertThat(notifier.problems()).isEmpty();
  }

  @Test
  void a_corrected_channel_is_tried_at_once() {
    down.add("phone");
    runFor(200, WARM);
    down.clear();
    addChannel("phone", "corrected", false);
    runFor(1, WARM);
    assertThat(sent).containsExactly(ALARM_TEXT);
  }

  @Test
  void a_missing_channel_is_a_problem_until_it_is_created() {
    conditionChannels = List.of("pager");
    runFor(2, WARM);
    assertThat(notifier.problems().get("pager")).contains("does not exist");
    addChannel("pager", "c", false);
    runFor(1, WARM);
    assertThat(sent).containsExactly(ALARM_TEXT.replace("phone", "pager"));
  }

  @ParameterizedTest
  @CsvSource({"6, 1", "7, 0"})
  void a_pending_notification_is_kept_for_a_week_even_across_a_restart(int days, int messages) {
    down.add("phone");
    runFor(2, WARM);
    store.clock.advance(Duration.ofDays(days));
    down.clear();
    notifier = start(store);
    runFor(2, WARM);
    assertThat(sent).hasSize(messages);
    assertThat(store.texts("notifications")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 600})
  void a_value_that_flaps_for_hours_sends_few_messages_and_the_last_one_is_never_wrong(
      int seconds) {
    isNormal = true;
    for (int i = 0; i < 7_200 / seconds; i++) {
      runFor(seconds, WARM);
      assertThat(sent.getLast()).startsWith(ALARM_TEXT);
      runFor(seconds);
    }
    assertThat(sent).hasSizeLessThan(15).last().asString().contains("keeps recurring");

    notifier = start(store);
    runFor(1_800);
    assertThat(sent.getLast()).isEqualTo(NORMAL_TEXT);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 70})
  void a_new_alarm_overtakes_a_flood_of_alarms_and_their_back_to_normal_notices(
      int secondsAfterFlood) {
    runFor(
        15,
        IntStream.range(0, 450)
            .mapToObj(i -> alarm("sink-failing", "a long name " + i))
            .toArray(Alarm[]::new));
    runFor(secondsAfterFlood);
    runFor(60, DISK);

    assertThat(sent).anyMatch(text -> text.contains("disk nearly full"));
  }

  @Test
  void many_alarms_are_joined_into_messages_that_are_short_enough_for_chat_services() {
    runFor(
        10,
        IntStream.range(0, 100)
            .mapToObj(i -> alarm("sink-failing", "s" + i))
            .toArray(Alarm[]::new));
    assertThat(sent).hasSize(3).allMatch(text -> text.length() < 1_600);
    assertThat(sent.stream().flatMap(String::lines)).hasSize(100).doesNotHaveDuplicates();
  }

  @Test
  void a_full_store_delays_an_alarm_and_loses_none() {
    store.isFull = true;
    runFor(1, WARM);
    runFor(5);
    store.isFull = false;
    runFor(2);
    assertThat(sent).containsExactly(ALARM_TEXT);
  }

  @Test
  void messages_have_a_title_a_priority_and_the_language_of_their_channel() {
    channels.put(
        "phone",
        Json.MAPPER.readValue(
            "{\"name\": \"phone\", \"type\": \"mqtt\", \"language\": \"fr\"}", Channel.class));
    isNormal = true;
    runFor(2, WARM);
    runFor(2);
    runFor(2, DISK);

    assertThat(sent)
        .startsWith(
            "phone: Too warm: -4 °C depuis 5 minutes", "phone: Too warm: retour à la normale");
    assertThat(headings)
        .containsExactly("HIGH Too warm", "LOW Too warm", "NORMAL Relais on n1, disk nearly full");
  }

  @Test
  void the_previous_release_can_read_pending_notifications_until_the_cluster_is_finalized() {
    store.format = 3;
    down.add("phone");
    runFor(2, WARM);

    assertThat(
            Json.MAPPER
                .readTree(store.texts("notifications").firstEntry().getValue())
                .propertyNames())
        .containsExactly("channel", "text", "millis");
  }

  @Test
  void an_active_alarm_does_not_claim_a_duration_that_was_made_longer() {
    runFor(2, WARM);

    watchSeconds = 3_600;
    conditionChannels = List.of("phone", "ops");
    runFor(2, WARM);

    assertThat(sent).containsExactly(ALARM_TEXT, "ops: Too warm: -4 °C for 5 minutes");
    assertThat(incidents.watches()).extracting(Alarm.Watch::seconds).containsExactly(300L);
  }

  /// Returns an alarm that is raised at the next check, and sets a reminder every ten minutes.
  private Alarm insisting(String name, double value) {
    repeat = Duration.ofMinutes(10);
    Instant at = Instant.ofEpochMilli(store.logTimeMillis() + 1_000);
    return new Alarm(
        "1", name, "freezer", null, AlarmSeverity.WARNING, "", value, -12, at, null, "n1");
  }

  private static String reminder(int degrees, int minutes) {
    return "phone: Reminder: Too warm: %d °C for %d minutes".formatted(degrees, minutes);
  }

  @Test
  void a_reminder_has_the_current_value_and_repeats_until_the_alarm_is_acknowledged() {
    Alarm first = insisting("value-out-of-range", -4);
    Alarm warmer = insisting("value-out-of-range", -2);
    runFor(600, first);
    assertThat(sent).containsExactly(ALARM_TEXT);

    runFor(700, warmer);
    incidents.acknowledge(warmer, "ann");
    runFor(1_800, warmer);

    assertThat(sent).containsExactly(ALARM_TEXT, reminder(-2, 15), reminder(-2, 25));
  }

  @Test
  void a_restart_and_an_edit_neither_lose_nor_repeat_a_reminder() {
    Alarm alarm = insisting("value-out-of-range", -4);
    runFor(400, alarm);

    notifier = start(store);
    runFor(5);
    runFor(200, alarm);
    notifier = start(store);
    repeat = Duration.ofMinutes(20);
    runFor(1_200, alarm);

    assertThat(sent).containsExactly(ALARM_TEXT, reminder(-4, 15), reminder(-4, 35));
  }

  @Test
  void reminders_resume_when_a_mute_ends() {
    Alarm alarm = insisting("value-out-of-range", -4);
    runFor(2, alarm);

    incidents.mute(alarm, Duration.ofHours(1));
    runFor(3_590, alarm);
    assertThat(sent).containsExactly(ALARM_TEXT);
    runFor(20, alarm);

    assertThat(sent).containsExactly(ALARM_TEXT, reminder(-4, 65));
  }

  @Test
  void no_reminder_replaces_or_joins_a_first_notification_that_is_still_queued() {
    Alarm alarm = insisting("value-out-of-range", -4);
    down.add("phone");
    runFor(1_900, alarm);

    down.clear();
    runFor(90, alarm);

    assertThat(sent).singleElement().asString().startsWith(ALARM_TEXT).doesNotContain("Reminder");
  }

  @Test
  void a_failing_channel_keeps_one_reminder_and_never_gets_it_after_back_to_normal() {
    Alarm alarm = insisting("value-out-of-range", -4);
    runFor(2, alarm);
    down.add("phone");
    runFor(3_600, alarm);
    assertThat(store.texts("notifications")).hasSize(1);

    isNormal = true;
    runFor(2);
    down.clear();
    runFor(1_800);

    assertThat(sent).containsExactly(ALARM_TEXT, NORMAL_TEXT);
  }

  @ParameterizedTest
  @CsvSource({
    "en, Reminder: Too warm: offline for 15 minutes",
    "es, Recordatorio: Too warm: sin conexión durante 15 minutos",
    "fr, Rappel : Too warm: hors ligne depuis 15 minutes"
  })
  void a_reminder_of_an_offline_device_is_in_the_language_of_its_channel(
      String language, String text) {
    String channel =
        "{\"name\": \"phone\", \"type\": \"mqtt\", \"language\": \"%s\"}".formatted(language);
    channels.put("phone", Json.MAPPER.readValue(channel, Channel.class));

    runFor(610, insisting("device-offline", 300));

    assertThat(sent).hasSize(2).endsWith("phone: " + text);
  }

  @Test
  void an_incident_keeps_the_format_of_version_1_until_the_cluster_is_finalized() {
    store.format = ClusterFormats.EIGHTH;
    runFor(2, WARM);
    assertThat(
            Json.MAPPER.readTree(store.texts("incidents").firstEntry().getValue()).propertyNames())
        .containsExactly("title", "origin", "watch", "told");

    store.format = ClusterFormats.NINTH;
    runFor(610, insisting("value-out-of-range", -4));

    assertThat(sent).containsExactly(ALARM_TEXT, reminder(-4, 15));
  }

  @Test
  void an_alarm_is_never_sent_to_a_heartbeat() {
    channels.put(
        "phone",
        new Channel(
            "phone",
            Channel.Kind.HEARTBEAT,
            "http://127.0.0.1/t",
            "",
            null,
            "",
            "",
            false,
            false,
            null));

    runFor(5, WARM);

    assertThat(attempts).isZero();
    assertThat(notifier.problems().get("phone")).contains("carries no alarms");
  }
}
