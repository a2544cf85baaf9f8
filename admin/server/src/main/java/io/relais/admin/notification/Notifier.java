package io.relais.admin.notification;

import static java.util.Objects.requireNonNullElse;

import io.relais.admin.notification.Incidents.Incident;
import io.relais.api.Alarm;
import io.relais.api.Channel;
import io.relais.api.StoredField;
import io.relais.broker.Administration;
import io.relais.broker.control.ApiException;
import io.relais.cluster.Store;
import io.relais.telemetry.Telemetry;
import io.relais.telemetry.Trouble;
import io.relais.telemetry.rule.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// On the leader, compares the active alarms with the [Incidents], and tells the channels what has
/// begun and ended. It sleeps while there are none.
///
/// Owner: its thread. Any thread may call the public methods.
public final class Notifier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

  /// An alarm about Relais has ended if it stays away this long, which a restart does not take.
  private static final long SETTLED_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /// A series that is neither wrong nor normal for this long was deleted.
  private static final long FORGOTTEN_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final int UNSEEN_MAX = 5_000;

  private record Active(Alarm alarm, Trouble.@Nullable Origin origin) {}

  private record Watched(Rule rule, Rule.Condition condition) {}

  private final Store store;
  private final Telemetry telemetry;
  private final Channels channels;
  private final Incidents incidents;
  private final Outbox outbox;
  private final BlockingQueue<Boolean> wakes = new ArrayBlockingQueue<>(1);

  /// Keeps a short alarm until the thread has seen it.
  private final Map<String, Active> unseen = new ConcurrentHashMap<>();

  private final Map<String, Long> absentSince = new HashMap<>();
  private final Thread thread = Thread.ofVirtual().name("relais-notifier").unstarted(this::run);
  private volatile Set<String> activeKeys = Set.of();
  private volatile boolean isClosed;

  public Notifier(
      Administration broker, Telemetry telemetry, Channels channels, Incidents incidents) {
    this.telemetry = telemetry;
    this.channels = channels;
    this.incidents = incidents;
    store = broker.store();
    outbox = new Outbox(broker, this::wake);
  }

  public void start() {
    thread.start();
  }

  /// Called every second. Does not wait.
  ///
  /// @param origins of the alarms on values, by subject
  public void see(List<Alarm> active, Map<String, Trouble.Origin> origins) {
    activeKeys = active.stream().map(Incidents::key).collect(Collectors.toSet());
    for (Alarm one : active) {
      boolean isOfValue = one.name().startsWith("value-");
      Trouble.Origin origin = isOfValue ? origins.get(one.subject()) : null;
      if ((origin != null || !isOfValue) && unseen.size() < UNSEEN_MAX) {
        unseen.put(Incidents.key(one), new Active(one, origin));
      }
    }
    if (!unseen.isEmpty() || !incidents.open.isEmpty() || !outbox.isIdle()) {
      wake();
    }
  }

  private void wake() {
    var _ = wakes.offer(true);
  }

  /// Why channels fail, by their names. Only the leader knows.
  public Map<String, String> problems() {
    return outbox.problems();
  }

  /// The channels that the alarms of rules name.
  public Set<String> named() {
    return telemetry.settings().rules().stream()
        .flatMap(rule -> rule.alarms().stream())
        .flatMap(one -> one.channels().stream())
        .collect(Collectors.toSet());
  }

  private void run() {
    try {
      while (wakes.take() && !isClosed) {
        try {
          turn();
        } catch (ApiException | RejectedExecutionException e) {
          LOG.debug("Notifications wait for the store: {}", e.getMessage());
        } catch (RuntimeException e) {
          LOG.atLevel(isClosed ? Level.DEBUG : Level.ERROR)
              .log("Notifications have failed, and are tried again", e);
        }
      }
    } catch (InterruptedException _) {
      LOG.debug("Notifications stop");
    }
  }

  private void turn() {
    outbox.settle();
    if (!store.leads() || !store.hasQuorum()) {
      unseen.clear();
      absentSince.clear();
      return;
    }
    Map<String, Channel> all = channels.all();
    try {
      incidents.open.all().forEach(this::endIfOver);
      unseen.forEach(
          (key, one) -> {
            raise(key, one, all);
            unseen.remove(key, one);
          });
    } finally {
      outbox.send(all, named());
    }
  }

  private void raise(String key, Active active, Map<String, Channel> all) {
    Trouble.Origin origin = active.origin;
    Watched watched = origin == null ? null : watched(origin);
    String title = Sentences.title(active.alarm);
    String finding = active.alarm.message();
    Alarm.Watch watch = null;
    List<String> wanted =
        all.entrySet().stream()
            .filter(one -> origin == null && Boolean.TRUE.equals(one.getValue().nodeAlarms()))
            .map(Map.Entry::getKey)
            .toList();
    if (origin != null && watched != null) {
      wanted = watched.condition.channels();
      watch = origin.tags() == null ? null : watch(watched, origin.tags());
      title = watch == null ? origin.condition() : watch.title();
      finding = watch == null ? finding : Sentences.finding(active.alarm, watch);
    }
    Incident before = incidents.open.get(key);
    Set<String> told = new TreeSet<>(before == null ? Set.of() : before.told());
    for (String channel : wanted) {
      if (incidents.mutedUntil(key) == null && told.add(channel)) {
        outbox.add(channel, key, title + ": " + finding);
      }
    }
    var incident =
        new Incident(
            before != null && origin == null ? before.title() : title, origin, watch, told);
    if (!incident.equals(before)) {
      incidents.open.put(key, incident);
    }
  }

  private @Nullable Watched watched(Trouble.Origin origin) {
    return telemetry.settings().rules().stream()
        .filter(rule -> rule.name().equals(origin.rule()))
        .flatMap(rule -> rule.alarms().stream().map(one -> new Watched(rule, one)))
        .filter(one -> one.condition.name().equals(origin.condition()))
        .findFirst()
        .orElse(null);
  }

  private static Alarm.Watch watch(Watched watched, Map<String, String> tags) {
    Rule.Condition condition = watched.condition;
    String which =
        tags.entrySet().stream()
            .filter(tag -> !condition.tags().containsKey(tag.getKey()))
            .map(Map.Entry::getValue)
            .collect(Collectors.joining(", "));
    Optional<Rule.Mapping> field =
        watched.rule.fields().stream()
            .filter(one -> one.name().equals(condition.field()))
            .findFirst();
    return new Alarm.Watch(
        condition.name() + (which.isEmpty() ? "" : " (" + which + ")"),
        new StoredField(
            watched.rule.name(),
            requireNonNullElse(condition.field(), ""),
            StoredField.tagsOf(tags)),
        field.map(Rule.Mapping::unit).orElse(null),
        field.filter(one -> one.map().size() == 2 && one.unit() == null).isPresent(),
        requireNonNullElse(condition.silence(), condition.duration()).toSeconds());
  }

  private void endIfOver(String key, Incident incident) {
    if (activeKeys.contains(key) || unseen.containsKey(key)) {
      absentSince.remove(key);
      return;
    }
    long absent =
        store.logTimeMillis() - absentSince.computeIfAbsent(key, _ -> store.logTimeMillis());
    Trouble.Origin origin = incident.origin();
    boolean isNormal = origin == null ? absent > SETTLED_MILLIS : telemetry.isNormal(origin);
    if (isNormal && incidents.mutedUntil(key) == null) {
      incident
          .told()
          .forEach(
              channel -> outbox.add(channel, key + "-end", incident.title() + ": back to normal"));
    }
    if (isNormal || absent > FORGOTTEN_MILLIS || (origin != null && watched(origin) == null)) {
      incidents.end(key);
      absentSince.remove(key);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }
}
