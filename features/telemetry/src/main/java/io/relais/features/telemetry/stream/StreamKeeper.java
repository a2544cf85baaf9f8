package io.relais.features.telemetry.stream;

import io.relais.cluster.ClusterView;
import io.relais.cluster.Lane;
import io.relais.cluster.Store;
import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.node.feature.Trouble;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the store keep one stream (a log of the matching messages) for each data rule, and deletes
/// the oldest messages when they exceed the size or age limit.
///
/// Owner: the lock of [Telemetry].
public final class StreamKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(StreamKeeper.class);

  /// Low disk space never reduces the size limit for messages that wait for sinks below this value.
  /// It is also the limit for an in-memory store.
  private static final long SMALL_BYTES = 64 << 20;

  /// For this long after startup, no messages are deleted because of their age. The node may have
  /// been down for weeks, and the sinks need time to catch up.
  private static final long GRACE_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private static final long LOSS_REPORT_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long RESPONSE_TIMEOUT_SECONDS = 10;

  private record Loss(long messages, long toldUntilMillis) {}

  private final Store store;
  private final Lane lane;
  private final String self;
  private final long startMillis;
  private final Map<Long, Loss> losses = new HashMap<>(); // by stream ID
  private final IdentityHashMap<Rule, String> filters = new IdentityHashMap<>();
  private CountDownLatch lastResponse = new CountDownLatch(0);

  public StreamKeeper(Store store) {
    this.store = store;
    this.lane = store.lane(Runnable::run);
    // The node name is left empty outside a cluster, because a single node can be renamed.
    this.self = store.isShared() ? store.node() : "";
    this.startMillis = store.logTimeMillis();
  }

  /// Returns the name under which the store keeps the read offsets of this node's history.
  public String ownHistory() {
    return historyOf(self);
  }

  /// Like [#ownHistory], for any node of a cluster.
  public static String historyOf(String node) {
    return node.isEmpty() ? Rule.HISTORY : Rule.HISTORY + " of " + node;
  }

  private Set<String> members() {
    Set<String> members = new TreeSet<>(Set.of(self));
    ClusterView cluster = store.cluster();
    if (cluster != null) {
      members.addAll(cluster.members());
      members.addAll(cluster.addresses().keySet());
    }
    return members;
  }

  /// Returns the names of all readers of a data rule's stored messages. They include the history of
  /// every node, so that a node that is currently offline misses nothing.
  private List<String> followers(Rule rule) {
    Set<String> names = new TreeSet<>(rule.to());
    if (names.remove(Rule.HISTORY)) {
      members().forEach(node -> names.add(historyOf(node)));
    }
    if (!rule.alarms().isEmpty()) {
      names.add(ValueAlarms.NAME);
    }
    if (rule.republish() != null) {
      names.add(Republisher.KEY);
    }
    return List.copyOf(names);
  }

  /// Asks the store to record the matching messages for each data rule in the settings. When this
  /// method returns, recording has begun, unless the cluster has no quorum.
  public void requestStreams(TelemetrySettings settings) throws InterruptedException {
    if (settings.rules().isEmpty()
        && store.streams().all().isEmpty()
        && lastResponse.getCount() == 0) {
      return;
    }
    if (store.leads()) {
      submit(new Command.TrimStreams(bytesMax(settings), 0));
    }
    store.streams().all().forEach(stream -> warnOfDeletedBacklog(stream, settings.rules()));
    submit(wantStreamsCommand(settings.rules()));
    if (!lastResponse.await(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      LOG.warn("The data rules will take effect when the store responds again");
    }
  }

  private void warnOfDeletedBacklog(StreamState stream, List<Rule> rules) {
    long waiting = stream.next() - stream.passed();
    if (waiting > 0
        && stream.wanted().containsKey(self)
        && rules.stream().noneMatch(rule -> rule.name().equals(stream.name()))) {
      LOG.warn(
          "The rule {} is no longer configured, so its {} waiting messages are discarded",
          stream.name(),
          waiting);
    }
  }

  private String filterOf(Rule rule) {
    return store.format() >= ClusterFormats.FOURTH
        ? String.join("\n", NamedFilter.of(rule).topicFilters())
        : rule.topicFilter();
  }

  private Command wantStreamsCommand(List<Rule> rules) {
    Set<Rule> current = Collections.newSetFromMap(new IdentityHashMap<>());
    current.addAll(rules);
    filters.keySet().retainAll(current);
    return new Command.WantStreams(
        self,
        rules.stream()
            .map(
                rule ->
                    new Command.WantedStream(
                        rule.name(),
                        ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
                        filters.computeIfAbsent(rule, this::filterOf),
                        followers(rule)))
            .toList());
  }

  /// Called several times per second. Submits a command only if there is something to do.
  public void poll(TelemetrySettings settings) {
    List<StreamState> streams = store.streams().all();
    if (lastResponse.getCount() > 0 || streams.isEmpty() && settings.rules().isEmpty()) {
      return;
    }
    if (!settings.rules().stream().allMatch(this::hasFollowers)) {
      submit(wantStreamsCommand(settings.rules())); // the cluster membership has changed
    }
    if (!store.leads()) {
      return;
    }
    Set<String> members = members();
    streams.stream()
        .flatMap(stream -> stream.wanted().keySet().stream())
        .distinct()
        .filter(node -> !members.contains(node))
        .forEach(removedNode -> submit(new Command.WantStreams(removedNode, List.of())));
    long bytesMax = bytesMax(settings);
    long age = ageMillis(settings);
    long now = store.logTimeMillis();
    long oldest = now - startMillis < Math.min(age, GRACE_MILLIS) ? 0 : Math.max(0, now - age);
    if (Math.abs(bytesMax - store.streams().bytesMax()) > bytesMax / 10
        || streams.stream()
            .anyMatch(
                stream ->
                    stream.first() < stream.next()
                        && (stream.passed() == stream.next() || stream.oldestMillis() < oldest))) {
      submit(new Command.TrimStreams(bytesMax, oldest));
    }
  }

  private boolean hasFollowers(Rule rule) {
    StreamState stream = store.streams().get(rule.name());
    return stream != null && followers(rule).equals(stream.wanted().get(self));
  }

  /// Returns the size limit for messages that wait for sinks: the configured size, capped at the
  /// free disk space, so that old messages are deleted before publishers are refused. The cap is
  /// never below [#SMALL_BYTES].
  private long bytesMax(TelemetrySettings settings) {
    return Math.min(
        settings.backlogBytes(), Math.max(SMALL_BYTES, store.isDurable() ? store.spareBytes() : 0));
  }

  private static long ageMillis(TelemetrySettings settings) {
    return TimeUnit.MILLISECONDS.convert(settings.backlogAge());
  }

  private void submit(Command command) {
    var latch = new CountDownLatch(1);
    lastResponse = latch;
    lane.submit(command, unused -> latch.countDown());
    lane.flush();
  }

  /// Returns a problem for each data rule whose waiting messages have reached half of the size or
  /// age limit, or that has just lost messages to such a limit.
  public List<Trouble> troubles(TelemetrySettings settings) {
    List<StreamState> streams =
        store.streams().all().stream().filter(stream -> !stream.wanted().isEmpty()).toList();
    losses.keySet().retainAll(streams.stream().map(StreamState::id).collect(Collectors.toSet()));
    long now = store.logTimeMillis();
    long bytesMax = store.streams().bytesMax();
    long total = streams.stream().mapToLong(StreamState::bytes).sum();
    List<Trouble> found = new ArrayList<>();
    for (StreamState stream : streams) {
      long waited = stream.passed() == stream.next() ? 0 : now - stream.oldestMillis();
      double percent =
          100
              * Math.max(
                  (double) waited / ageMillis(settings),
                  stream.bytes() >= total / streams.size() ? (double) total / bytesMax : 0);
      boolean loses = isLosing(stream, now);
      if ((loses || percent >= 50) && store.leads()) {
        String slowest =
            stream.followers().entrySet().stream()
                .filter(follower -> follower.getValue().offset() == stream.passed())
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
        found.add(
            new Trouble(
                TelemetryHealth.BACKLOG_HIGH,
                stream.name(),
                percent,
                50,
                "%d messages (%d MiB) are waiting for %s, the oldest for %d s; Relais %s the oldest at %d MiB (telemetry.backlog-bytes, or the free disk space) or after telemetry.backlog-age"
                    .formatted(
                        stream.next() - stream.passed(),
                        stream.bytes() >> 20,
                        slowest,
                        waited / 1_000,
                        loses ? "is deleting" : "will delete",
                        bytesMax >> 20)));
      }
    }
    return found;
  }

  private boolean isLosing(StreamState stream, long now) {
    long lost = stream.followers().values().stream().mapToLong(StreamState.Position::lost).sum();
    Loss before = losses.getOrDefault(stream.id(), new Loss(lost, 0));
    if (lost > before.messages && now >= before.toldUntilMillis) {
      LOG.warn(
          "The rule {} is losing its oldest messages, because its backlog has reached a limit",
          stream.name());
    }
    var loss =
        new Loss(lost, lost > before.messages ? now + LOSS_REPORT_MILLIS : before.toldUntilMillis);
    losses.put(stream.id(), loss);
    return now < loss.toldUntilMillis;
  }
}
