package io.relais.features.alarms;

import static io.relais.storage.ClusterFormats.NINTH;

import io.relais.api.Alarm;
import io.relais.api.AlarmSeverity;
import io.relais.api.Channel;
import io.relais.broker.control.DocumentStore;
import io.relais.features.alarms.Incidents.Incident;
import io.relais.features.alarms.Notification.Priority;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// On the cluster leader, compares the active alarms with the alarms that were already reported
/// ([Incidents]). It sends a notification for each alarm that has begun or ended, and the reminders
/// in between. Sleeps while there are no alarms.
///
/// Owner: the `relais-notifier` thread for [#step]. Any thread may call the other methods.
final class Notifier implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

  /// An alarm about Relais itself counts as ended once it has been inactive for this long. This is
  /// longer than a restart takes, so a restart does not send a false all-clear.
  private static final long SETTLED_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /// If an alarm has been inactive for this long, but its values are not known to be back to
  /// normal, the monitored time series is assumed to be deleted. The alarm is then forgotten
  /// without a notification.
  private static final long FORGOTTEN_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final Set<String> VALUE_ALARMS =
      Set.of(
          ValueConditions.OUT_OF_RANGE.name(),
          ValueConditions.MISSING.name(),
          ValueConditions.OFFLINE.name());

  private record Active(Alarm alarm, Trouble.@Nullable Origin origin) {}

  private record Notice(
      List<String> channels,
      String title,
      Alarm.@Nullable Watch watch,
      @Nullable Duration repeat) {}

  private final DocumentStore store;
  private final List<ValueConditions> conditions;
  private final Channels channels;
  private final Incidents incidents;
  private final NotificationQueue queue;

  /// Holds each alarm until the notifier thread has processed it, so that a short-lived alarm is
  /// not missed.
  private final Map<String, Active> unseen = new ConcurrentHashMap<>();

  private final AlarmFlapDetector flapDetector = new AlarmFlapDetector();
  private final Map<String, Long> absentSince = new HashMap<>();

  private volatile Set<String> activeKeys = Set.of();

  Notifier(
      DocumentStore store,
      List<ValueConditions> conditions,
      Channels channels,
      Incidents incidents,
      NotificationQueue queue) {
    this.store = store;
    this.conditions = conditions;
    this.channels = channels;
    this.incidents = incidents;
    this.queue = queue;
  }

  /// Receives the active alarms. Called every second, and does not block.
  ///
  /// @param origins for each alarm about a recorded value, the data rule, condition and time series
  ///   that raised it, keyed by [Alarm#subject]. An alarm that an earlier leader raised is not in
  ///   this map
  /// @return whether [#step] has work to do
  boolean onActiveAlarms(List<Alarm> active, Map<String, Trouble.Origin> origins) {
    activeKeys = active.stream().map(Incidents::key).collect(Collectors.toSet());
    for (Alarm alarm : active) {
      boolean isValueAlarm = isOnValues(alarm);
      Trouble.Origin origin = isValueAlarm ? origins.get(alarm.subject()) : null;
      if ((origin != null || !isValueAlarm) && unseen.size() < Alarms.SUBJECTS_MAX) {
        unseen.put(Incidents.key(alarm), new Active(alarm, origin));
      }
    }
    return !unseen.isEmpty() || !incidents.open.isEmpty() || !queue.isIdle();
  }

  /// Whether a condition of a data rule has raised the alarm.
  static boolean isOnValues(Alarm alarm) {
    return VALUE_ALARMS.contains(alarm.name());
  }

  /// Returns the delivery problems, keyed by channel name. Only the leader has this information.
  Map<String, String> problems() {
    return queue.problems();
  }

  /// Returns the names of the notification channels that the alarm conditions of data rules refer
  /// to.
  Set<String> referencedChannels() {
    return conditions.stream()
        .flatMap(source -> source.channels().stream())
        .collect(Collectors.toSet());
  }

  @Override
  public Duration step() {
    try {
      turn();
    } catch (ApiException | RejectedExecutionException e) {
      LOG.debug("Notifications are waiting for the store: {}", e.getMessage());
    }
    return Worker.UNTIL_WOKEN;
  }

  @Override
  public void onStop() {
    queue.cancel();
  }

  private void turn() {
    queue.settle();
    if (!store.leads() || !store.hasQuorum()) {
      unseen.clear();
      absentSince.clear();
      return;
    }
    Map<String, Channel> all = channels.all();
    try {
      incidents.open.all().forEach((key, incident) -> endIfOver(key, incident, all));
      unseen.forEach(
          (key, active) -> {
            raise(key, active, all);
            unseen.remove(key, active);
          });
    } finally {
      queue.retainReminders(this::wantsReminder);
      queue.send(all, referencedChannels());
    }
  }

  private void raise(String key, Active active, Map<String, Channel> all) {
    Trouble.Origin origin = active.origin;
    Incident before = incidents.open.get(key);
    Notice notice = notice(active.alarm, origin, before, all);
    long now = store.logTimeMillis();
    boolean isReminderDue = before != null && isReminderDue(key, before, notice, now);
    boolean hasNotified = isReminderDue;
    Set<String> notified = new TreeSet<>(before == null ? Set.of() : before.told());
    for (String channel : notice.channels) {
      AlarmFormatter formatter = AlarmFormatter.of(all.get(channel));
      if (queue.withdrawEnd(channel, key)) {
        notified.add(channel); // no new notification: the all-clear was never sent
      } else if (incidents.mutedUntil(key) == null && notified.add(channel)) {
        boolean isUrgent = origin != null || active.alarm.severity() == AlarmSeverity.CRITICAL;
        queue.add(
            channel,
            key,
            notice.title,
            isUrgent ? Priority.HIGH : Priority.NORMAL,
            sentence(key, active.alarm, notice, formatter));
        hasNotified = true;
      } else if (isReminderDue) {
        queue.addReminder(channel, key, notice.title, reminder(active.alarm, notice, formatter));
      }
    }
    Long notifiedMillis = before == null ? null : before.notifiedMillis();
    if (origin != null && store.hasFormat(NINTH) && (hasNotified || notifiedMillis == null)) {
      notifiedMillis = now;
    }
    // Keep the original title of an alarm about Relais itself, so that it still names the node that
    // first raised the alarm.
    String title = before != null && origin == null ? before.title() : notice.title;
    var incident = new Incident(title, origin, notice.watch, notified, notifiedMillis);
    if (!incident.equals(before)) {
      incidents.open.put(key, incident);
    }
  }

  private boolean isReminderDue(String key, Incident incident, Notice notice, long nowMillis) {
    Long notifiedMillis = incident.notifiedMillis();
    return notice.repeat != null
        && notifiedMillis != null
        && nowMillis - notifiedMillis >= notice.repeat.toMillis()
        && activeKeys.contains(key)
        && incidents.isUnattended(key);
  }

  private boolean wantsReminder(String channel, String key) {
    return incidents.isUnattended(key)
        && Optional.ofNullable(incidents.open.get(key))
            .map(Incident::origin)
            .flatMap(this::find)
            .filter(
                condition -> condition.repeat() != null && condition.channels().contains(channel))
            .isPresent();
  }

  private String sentence(String key, Alarm alarm, Notice notice, AlarmFormatter formatter) {
    String finding =
        notice.watch == null
            ? alarm.message()
            : formatter.finding(alarm, notice.watch, notice.watch.seconds());
    boolean isReturning = flapDetector.pause(key, store.logTimeMillis()).isPositive();
    return notice.title + ": " + finding + (isReturning ? " (" + formatter.returning() + ")" : "");
  }

  private String reminder(Alarm alarm, Notice notice, AlarmFormatter formatter) {
    String finding = alarm.message();
    if (notice.watch != null) {
      long activeSeconds = (store.logTimeMillis() - alarm.raisedAt().toEpochMilli()) / 1_000;
      long minutes = Math.max(1, (notice.watch.seconds() + activeSeconds) / 60);
      finding = formatter.finding(alarm, notice.watch, minutes * 60);
    }
    return formatter.reminder().formatted(notice.title + ": " + finding);
  }

  private Notice notice(
      Alarm alarm,
      Trouble.@Nullable Origin origin,
      @Nullable Incident before,
      Map<String, Channel> all) {
    if (origin == null) {
      List<String> channelNames =
          all.entrySet().stream()
              .filter(channel -> Boolean.TRUE.equals(channel.getValue().nodeAlarms()))
              .map(Map.Entry::getKey)
              .toList();
      return new Notice(channelNames, AlarmFormatter.title(alarm), null, null);
    }
    ValueConditions.Condition condition =
        find(origin).orElse(new ValueConditions.Condition(List.of(), null, null));
    Alarm.Watch watch = condition.watch();
    Alarm.Watch first = before == null ? null : before.watch();
    if (watch != null && first != null) {
      // An edit does not change how long the condition had been met when the alarm was raised.
      watch =
          new Alarm.Watch(
              watch.title(), watch.series(), watch.unit(), watch.binary(), first.seconds());
    }
    return new Notice(
        condition.channels(),
        watch == null ? origin.condition() : watch.title(),
        watch,
        condition.repeat());
  }

  private Optional<ValueConditions.Condition> find(Trouble.Origin origin) {
    return conditions.stream()
        .map(source -> source.find(origin))
        .filter(Objects::nonNull)
        .findFirst();
  }

  private void endIfOver(String key, Incident incident, Map<String, Channel> all) {
    if (activeKeys.contains(key) || unseen.containsKey(key)) {
      absentSince.remove(key);
      return;
    }
    long absent =
        store.logTimeMillis() - absentSince.computeIfAbsent(key, unused -> store.logTimeMillis());
    Trouble.Origin origin = incident.origin();
    boolean isNormal =
        origin == null
            ? absent > SETTLED_MILLIS
            : conditions.stream().anyMatch(source -> source.isNormal(origin));
    if (isNormal && incidents.mutedUntil(key) == null) {
      Duration pause = flapDetector.pause(key, store.logTimeMillis());
      for (String channel : incident.told()) {
        queue.addEnd(
            channel,
            key,
            incident.title(),
            incident.title() + ": " + AlarmFormatter.of(all.get(channel)).normal(),
            pause);
      }
      flapDetector.onEnded(key, store.logTimeMillis());
    }
    if (isNormal || absent > FORGOTTEN_MILLIS || (origin != null && find(origin).isEmpty())) {
      incidents.end(key);
      absentSince.remove(key);
    }
  }
}
