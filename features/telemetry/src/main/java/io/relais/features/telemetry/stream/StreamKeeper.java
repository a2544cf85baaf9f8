package io.relais.features.telemetry.stream;

import io.relais.broker.administration.StreamFilters;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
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
/// the messages that no destination needs, or that exceed a configured size or age.
///
/// Owner: the lock of [Telemetry].
public final class StreamKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(StreamKeeper.class);

  /// For this long after startup, no messages are deleted because of their age. The node may have
  /// been down for weeks, and the sinks need time to catch up.
  private static final long GRACE_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private static final long RESPONSE_TIMEOUT_SECONDS = 10;

  private final Store store;
  private final Lane lane;
  private final String self;
  private final long startMillis;
  private final IdentityHashMap<Rule, String> filters = new IdentityHashMap<>();
  private final StreamFilters storedFilters;
  private CountDownLatch lastResponse = new CountDownLatch(0);

  public StreamKeeper(Store store) {
    this.store = store;
    this.lane = store.lane(Runnable::run);
    // The node name is left empty outside a cluster, because a single node can be renamed.
    this.self = store.requester();
    this.startMillis = store.logTimeMillis();
    this.storedFilters = new StreamFilters(store);
  }

  /// Returns the size of the messages that only histories still need, and that this node's history
  /// has not written. May be called from any thread.
  public long bytesOnlyForHistories() {
    return store.streams().all().stream()
        .mapToLong(stream -> bytesOnlyForHistories(stream, ownHistory()))
        .sum();
  }

  static long bytesOnlyForHistories(StreamState stream, String history) {
    if (!stream.followers().containsKey(history)) {
      return 0;
    }
    long forOthers =
        stream.followers().keySet().stream()
            .filter(follower -> !Rule.isHistory(follower))
            .mapToLong(stream::waiting)
            .max()
            .orElse(0);
    return stream.bytesOf(Math.max(0, stream.waiting(history) - forOthers));
  }

  /// Returns the name under which the store keeps the read offsets of this node's history.
  public String ownHistory() {
    return Rule.historyOf(self);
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
  public List<String> followers(Rule rule) {
    Set<String> names = new TreeSet<>(rule.to());
    if (names.remove(Rule.HISTORY)) {
      members().forEach(node -> names.add(Rule.historyOf(node)));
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
      submit(new Command.TrimStreams(settings.backlogBytes(), 0));
    }
    request(desired(settings.rules()));
    if (!lastResponse.await(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      LOG.warn("The data rules will take effect when the store responds again");
    } else if (store.leads()) {
      releasePaused(store.streams().all(), members());
    }
  }

  private void request(List<Command.WantedStream> desired) {
    submit(new Command.WantStreams(self, storedFilters.defer(store.streams()::get, desired)));
  }

  private String filterOf(Rule rule) {
    return store.format() >= ClusterFormats.FOURTH
        ? String.join("\n", NamedFilter.of(rule).topicFilters())
        : rule.topicFilter();
  }

  private List<Command.WantedStream> desired(List<Rule> rules) {
    Set<Rule> current = Collections.newSetFromMap(new IdentityHashMap<>());
    current.addAll(rules);
    filters.keySet().retainAll(current);
    Map<String, Command.WantedStream> desired = new LinkedHashMap<>();
    for (Rule rule : rules) {
      desired.put(
          rule.name(),
          new Command.WantedStream(
              rule.name(),
              ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
              filters.computeIfAbsent(rule, this::filterOf),
              followers(rule)));
    }
    if (store.format() < ClusterFormats.NINTH) {
      store.streams().all().forEach(stream -> keepWaiting(stream, desired));
    }
    return List.copyOf(desired.values());
  }

  /// Goes on requesting the removed destinations for which messages are waiting. Until an upgrade
  /// is finalized, the store cannot pause them, and would delete their messages.
  private void keepWaiting(StreamState stream, Map<String, Command.WantedStream> desired) {
    Command.WantedStream request = desired.get(stream.name());
    Set<String> names = new TreeSet<>(request == null ? List.of() : request.followers());
    Set<String> members = members();
    for (String follower : stream.wanted().getOrDefault(self, List.of())) {
      if (stream.waiting(follower) > 0 && !isDispensable(stream, follower, members)) {
        names.add(follower);
      }
    }
    if (!names.isEmpty()) {
      desired.put(
          stream.name(),
          new Command.WantedStream(
              stream.name(),
              stream.id(),
              request == null ? stream.filter() : request.filter(),
              List.copyOf(names)));
    }
  }

  /// Whether nothing is lost if a removed follower never gets its waiting messages.
  private static boolean isDispensable(StreamState stream, String follower, Set<String> members) {
    return follower.equals(ValueAlarms.NAME)
        || AbsentHistories.isReplaced(stream, follower, members);
  }

  /// Called several times per second. Submits a command only if there is something to do.
  public void poll(TelemetrySettings settings) {
    List<StreamState> streams = store.streams().all();
    if (lastResponse.getCount() > 0 || streams.isEmpty() && settings.rules().isEmpty()) {
      return;
    }
    List<Command.WantedStream> desired = desired(settings.rules());
    if (!isRequested(desired, streams)) {
      request(desired); // the cluster's members or format changed
    } else if (store.isShared() && storedFilters.areReplaced(streams, filtersOf(desired)::get)) {
      request(desired);
    }
    if (store.leads()) {
      Set<String> members = members();
      forgetRemovedNodes(streams, members);
      releasePaused(streams, members);
      passOverAbsentNodes(streams, members);
      trim(streams, settings);
    }
  }

  private static Map<String, String> filtersOf(List<Command.WantedStream> requests) {
    return requests.stream()
        .filter(request -> !request.followers().isEmpty())
        .collect(Collectors.toMap(Command.WantedStream::name, Command.WantedStream::filter));
  }

  private boolean isRequested(List<Command.WantedStream> desired, List<StreamState> streams) {
    long requested =
        streams.stream()
            .filter(stream -> isOfRule(stream) && stream.wanted().containsKey(self))
            .count();
    return requested == desired.stream().filter(request -> !request.followers().isEmpty()).count()
        && desired.stream().allMatch(this::hasFollowers);
  }

  private boolean hasFollowers(Command.WantedStream request) {
    StreamState stream = store.streams().get(request.name());
    return request
        .followers()
        .equals(stream == null ? List.of() : stream.wanted().getOrDefault(self, List.of()));
  }

  /// Whether a stream belongs to a data rule, and not to another feature.
  public static boolean isOfRule(StreamState stream) {
    return Streams.prefixOf(stream.name()).isEmpty();
  }

  private void forgetRemovedNodes(List<StreamState> streams, Set<String> members) {
    streams.stream()
        .<Command>flatMap(
            stream ->
                stream.wanted().keySet().stream()
                    .filter(node -> !members.contains(node))
                    .map(node -> withdrawal(stream, node)))
        .distinct()
        .forEach(this::submit);
  }

  private static Command withdrawal(StreamState stream, String node) {
    return isOfRule(stream)
        ? new Command.WantStreams(node, List.of())
        : new Command.WantFeatureStreams(Streams.prefixOf(stream.name()), node, List.of());
  }

  private void releasePaused(List<StreamState> streams, Set<String> members) {
    for (StreamState stream : streams) {
      for (String follower : stream.paused()) {
        if (isOfRule(stream) && isDispensable(stream, follower, members)) {
          submit(new Command.Followed(stream.id(), follower, stream.next(), 0, 0, 0));
        }
      }
    }
  }

  /// Acts when the messages for absent nodes take a third of the space, which is before the
  /// `backlog-high` alarm. A few messages are never worth a copy of the whole history.
  private void passOverAbsentNodes(List<StreamState> streams, Set<String> members) {
    if (store.transfers() == null) {
      return;
    }
    long roomBytes = Math.min(store.sizes().roomBytes(), store.spareBytes());
    List<Command.Followed> commands =
        AbsentHistories.passOver(
            streams, members, store::isUp, Math.max(roomBytes, store.streams().reserveBytes()) / 2);
    commands.stream()
        .map(Command.Followed::follower)
        .distinct()
        .forEach(
            history ->
                LOG.warn(
                    "To make room, messages no longer wait for the {}. That node will copy the"
                        + " history of another node when it returns",
                    history));
    commands.forEach(this::submit);
  }

  private void trim(List<StreamState> streams, TelemetrySettings settings) {
    long age = TimeUnit.MILLISECONDS.convert(settings.backlogAge());
    long now = store.logTimeMillis();
    long oldest = now - startMillis < Math.min(age, GRACE_MILLIS) ? 0 : Math.max(0, now - age);
    if (settings.backlogBytes() != store.streams().bytesMax()
        || store.streams().hasLeftovers()
        || streams.stream()
            .anyMatch(
                stream ->
                    stream.first() < stream.next()
                        && (stream.passed() == stream.next()
                            || (isOfRule(stream) && stream.oldestMillis() < oldest)))) {
      submit(new Command.TrimStreams(settings.backlogBytes(), oldest));
    }
  }

  private void submit(Command command) {
    var latch = new CountDownLatch(1);
    lastResponse = latch;
    lane.submit(command, unused -> latch.countDown());
    lane.flush();
  }
}
