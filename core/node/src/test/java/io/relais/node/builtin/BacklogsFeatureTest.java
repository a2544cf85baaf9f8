package io.relais.node.builtin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Policy;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.ReplayStreams;
import io.relais.connectors.BridgeRecord;
import io.relais.node.Node;
import io.relais.node.NodeOptions;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.Plugins;
import io.relais.node.feature.Trouble;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoredSubscription;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests [PausedBacklogs] and its alarm on a node without features, whose store gets the commands
/// that the features would send.
class BacklogsFeatureTest {
  private Node node;
  private Administration broker;
  private PausedBacklogs backlogs;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("relais.yaml"), "store: memory");
    var sources =
        new ConfigurationLoader.Sources(file, Map.of(), List.of("127.0.0.1:0"), List.of());
    var options =
        new NodeOptions(
            "test",
            _ -> {},
            List.of(),
            Policy.OPEN,
            null,
            HostExtensions.NONE,
            false,
            false,
            64 << 20,
            false,
            _ -> {},
            _ -> {});
    node = Node.start(ConfigurationLoader.load(sources, Plugins.NONE), Clock.SYSTEM, options);
    broker = node.broker().administration();
    backlogs = new PausedBacklogs(broker, node.running());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Outcome submit(Command command) {
    return broker.submit(command).join();
  }

  private void publish() {
    submit(new Command.Append(Message.of("a", new byte[1], 1, false), null, 0, 0, List.of()));
  }

  private static Command.WantedStream stream(String name, String... followers) {
    return new Command.WantedStream(
        name, 1 + Integer.toUnsignedLong(name.hashCode()), "a", List.of(followers));
  }

  private void setRules(Command.WantedStream... rules) {
    submit(new Command.WantStreams("", List.of(rules)));
  }

  private void setWebhooks(Command.WantedStream... webhooks) {
    submit(new Command.WantFeatureStreams("$webhook/", "", List.of(webhooks)));
  }

  private void addBridge(String name) throws MalformedPacket {
    String id = "$bridge/" + name;
    submit(new Command.PutDocument(BridgeRecord.COLLECTION, name, false, "{}"));
    var claim =
        new Command.Claim(
            id,
            broker.store().node(),
            broker.store().incarnation(),
            false,
            true,
            Command.NEVER,
            1,
            null);
    long epoch = ((Outcome.Claimed) submit(claim)).epoch();
    var subscription = new StoredSubscription(SubscriptionFilter.parse("a"), 1, false, false, 0, 0);
    submit(new Command.Subscribe(id, epoch, List.of(subscription)));
    submit(new Command.LeaveSession(id, epoch, Command.Parting.GOODBYE, Command.NEVER, 0));
  }

  private List<String> listed() {
    return backlogs.find().join().stream()
        .map(PausedBacklogs.Found::backlog)
        .map(
            backlog ->
                "%s %s %s %s %d"
                    .formatted(
                        backlog.kind(),
                        backlog.name(),
                        backlog.destination(),
                        backlog.filter(),
                        backlog.messages()))
        .toList();
  }

  private List<String> awaitAlarms(int count) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                node.features().alarmSources().stream()
                    .filter(source -> source.kinds().toString().contains("backlog-paused"))
                    .flatMap(source -> source.troubles().get().stream())
                    .map(Trouble::message)
                    .toList(),
            messages -> messages.size() == count);
  }

  @Test
  void every_kind_of_removed_entry_is_listed_until_its_messages_are_discarded()
      throws MalformedPacket {
    addBridge("cloud");
    broker.queues().configure(List.of(SubscriptionFilter.parse("$queue/jobs/a"))).join();
    setRules(stream("plant", "$republish"));
    setWebhooks(stream("$webhook/office@acme", "webhook"));
    broker
        .streams()
        .configure(List.of(new ReplayStreams.Wanted("log", "a", Duration.ofDays(1))), 1 << 20)
        .join();
    publish();
    broker.queues().configure(List.of()).join();
    setRules();
    setWebhooks();
    broker.streams().configure(List.of(), 1 << 20).join();

    assertThat(listed())
        .containsExactlyInAnyOrder(
            "bridge cloud null null 1",
            "queue jobs null a 1",
            "rule plant republish null 1",
            "stream log null null 1",
            "webhook office@acme null null 1");
    submit(new Command.PutDocument("configured-bridges", "n2\ncloud", false, "{}"));
    assertThat(listed()).as("n2 has the bridge").doesNotContain("bridge cloud null null 1");
    submit(new Command.DropDocument("configured-bridges", "n2\ncloud"));
    for (PausedBacklogs.Found found : backlogs.find().join()) {
      assertThat(backlogs.discard(found.backlog().kind(), found.backlog().name(), null, null))
          .isOne();
    }
    assertThat(listed()).isEmpty();
    assertThat(broker.store().hasSession("$bridge/cloud")).isFalse();
  }

  @Test
  void the_backlog_of_a_configured_entry_cannot_be_discarded() {
    setRules(stream("plant", "db"));
    publish();

    assertThatThrownBy(() -> backlogs.discard("rule", "plant", null, null))
        .hasMessageContaining("first remove its entry from the configuration");
  }

  @Test
  void a_deletion_can_choose_one_destination_of_a_rule_or_one_sink_of_all_rules() {
    setRules(stream("one", "db", "web"), stream("two", "db", "web"));
    publish();
    setRules();

    assertThat(backlogs.discard("rule", "one", "web", null)).isOne();
    assertThat(backlogs.discard("sink", "db", null, null)).isEqualTo(2);

    assertThat(listed()).containsExactly("rule two web null 1");
  }

  @Test
  void a_deletion_can_choose_one_of_the_queues_with_the_same_name() throws MalformedPacket {
    for (String filter : List.of("$queue/jobs/a", "$queue/jobs/+")) {
      broker.queues().configure(List.of(SubscriptionFilter.parse(filter))).join();
      publish();
    }
    broker.queues().configure(List.of()).join();

    assertThat(backlogs.discard("queue", "jobs", null, "a")).isOne();

    assertThat(listed()).containsExactly("queue jobs null + 1");
  }

  @Test
  void one_alarm_for_each_entry_says_how_to_resume_and_ends_with_the_deletion() {
    setRules(stream("plant", "db", "web"));
    setWebhooks(stream("$webhook/office", "webhook"));
    publish();
    setRules();
    setWebhooks();

    List<String> alarms = awaitAlarms(2);

    assertThat(alarms.getFirst())
        .startsWith("2 messages are kept for the destinations db, web of the rule plant")
        .contains(
            "1 with 'relais ctl backlogs delete rule plant --destination db'",
            "1 with 'relais ctl backlogs delete rule plant --destination web'");
    assertThat(alarms.getLast()).contains("webhook office", "the same URL or the same topics");
    var _ = backlogs.discard("rule", "plant", null, null);
    assertThat(awaitAlarms(1)).containsExactly(alarms.getLast());
  }

  @Test
  void beyond_twenty_entries_one_alarm_counts_the_rest() {
    setRules(
        IntStream.range(0, 23)
            .mapToObj(i -> stream("rule" + i, "db"))
            .toArray(Command.WantedStream[]::new));
    publish();

    setRules();

    assertThat(awaitAlarms(21).getLast()).contains("3 more entries");
  }

  @Test
  void the_suggested_command_quotes_the_filter_of_a_queue() throws MalformedPacket {
    broker.queues().configure(List.of(SubscriptionFilter.parse("$queue/jobs/#"))).join();
    publish();

    broker.queues().configure(List.of()).join();

    assertThat(awaitAlarms(1).getFirst()).endsWith("delete queue jobs --filter \"#\"'");
  }

  @Test
  void destinations_that_only_the_leader_lacks_are_stalled() {
    var rule = stream("plant", "$republish", "db", "history of n1", "history of n2");
    submit(new Command.WantStreams("n2", List.of(rule)));
    submit(new Command.WantFeatureStreams("$webhook/", "n2", List.of(stream("$webhook/w", "w"))));
    publish();
    assertThat(stalled("n2")).isEmpty();
    assertThat(stalled("n1"))
        .singleElement()
        .asString()
        .contains("nothing to republish, db, history of n1, and 1 messages", "leader n1 lacks");

    submit(new Command.WantStreams("n1", List.of(stream("plant", "$republish", "history of n1"))));
    assertThat(stalled("n1")).singleElement().asString().contains("nothing to db, and");

    submit(new Command.WantStreams("n2", List.of()));
    assertThat(stalled("n1")).as("no node has db, so it is paused").isEmpty();
  }

  @Test
  void a_webhook_is_stalled_while_all_nodes_that_configure_it_are_down() {
    submit(new Command.WantFeatureStreams("$webhook/", "n2", List.of(stream("$webhook/w", "w"))));
    publish();
    List<StreamState> streams = broker.store().streams().all();

    assertThat(StalledBacklogs.ofWebhooks(streams, "n1", _ -> true)).isEmpty();
    assertThat(StalledBacklogs.ofWebhooks(streams, "n1", "n1"::equals))
        .map(Trouble::message)
        .singleElement()
        .asString()
        .startsWith(
            "the webhook w is stopped, because only nodes that are down have this entry: n2.");

    submit(new Command.WantFeatureStreams("$webhook/", "n2", List.of()));
    assertThat(StalledBacklogs.ofWebhooks(broker.store().streams().all(), "n1", "n1"::equals))
        .as("no node has the webhook, so it is paused")
        .isEmpty();
  }

  private List<String> stalled(String leader) {
    return StalledBacklogs.ofRules(broker.store().streams().all(), leader, _ -> true).stream()
        .map(Trouble::message)
        .toList();
  }
}
