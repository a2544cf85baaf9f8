package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.api.AlarmMute;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeRpc;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The REST endpoints that list, acknowledge and mute alarms.
record AlarmEndpoints(
    Alarms alarms,
    RemoteAlarms remote,
    AlarmLog alarmLog,
    Incidents incidents,
    AuditLog audit,
    NodeRpc questions,
    Predicate<String> isUp) {
  void addTo(Operations operations) {
    operations
        .get("/api/v1/alarms", Role.VIEWER, "List active alarms, oldest first")
        .givesPageOf(Alarm.class)
        .byNode()
        .handler(this::active);
    operations
        .get("/api/v1/alarms/history", Role.VIEWER, "List active and past alarms, newest first")
        .givesPageOf(Alarm.class)
        .byNode()
        .handler(this::history);
    operations
        .put(
            "/api/v1/alarms/{id}/acknowledge",
            Role.OPERATOR,
            "Acknowledge an alarm to show that someone is handling it")
        .does(this::acknowledge);
    operations
        .put("/api/v1/alarms/{id}/mute", Role.OPERATOR, "Temporarily mute an alarm's notifications")
        .takes(AlarmMute.class)
        .does(this::mute);
  }

  private Items<Alarm> history(Call call) {
    Predicate<Alarm> nodeFilter = ofNode(call);
    return Pages.of(
        alarmLog.newestFirst(),
        call,
        id ->
            Optional.ofNullable(alarmLog.get(id))
                .filter(nodeFilter)
                .map(this::described)
                .orElse(null));
  }

  private Predicate<Alarm> ofNode(Call call) {
    String node = questions.chosen(call);
    return alarm -> node == null || node.equals(alarm.node());
  }

  private Items<Alarm> active(Call call) {
    String after = call.cursor();
    List<Alarm> found =
        RemoteAlarms.withoutSuperseded(ofAllNodes().toList(), isUp).stream()
            .filter(ofNode(call))
            .sorted(Comparator.comparing(Alarm::id))
            .filter(alarm -> after == null || alarm.id().compareTo(after) > 0)
            .limit(call.limit() + 1L)
            .toList();
    Items<Alarm> page = Pages.first(found, call, Alarm::id, this::described);
    String chosen = questions.chosen(call);
    List<String> missing =
        remote.missing().stream().filter(node -> chosen == null || chosen.equals(node)).toList();
    return new Items<>(page.items(), page.next(), missing.isEmpty() ? null : missing);
  }

  private Stream<Alarm> ofAllNodes() {
    Set<String> ids = new HashSet<>();
    return Stream.of(alarms.active().stream(), remote.active().stream(), alarmLog.onValues())
        .flatMap(source -> source)
        .filter(alarm -> ids.add(alarm.id()));
  }

  private Alarm described(Alarm alarm) {
    return incidents.described(alarmLog.inCalendarTime(alarm).with(alarm.watch(), null, null));
  }

  private Alarm alarm(Call call) {
    String id = call.path("id");
    return ofAllNodes()
        .filter(alarm -> alarm.id().equals(id))
        .findFirst()
        .or(() -> Optional.ofNullable(alarmLog.get(id)))
        .orElseThrow(() -> ApiException.notFound("There is no alarm '" + id + "'"));
  }

  private void acknowledge(Call call) {
    Alarm alarm = alarm(call);
    if (alarm.clearedAt() != null) {
      throw ApiException.conflict("This alarm has already ended");
    }
    Alarm before = described(alarm);
    if (before.acknowledgedBy() == null) {
      incidents.acknowledge(alarm, call.caller().name());
    }
    audit.note(call, before, described(alarm));
  }

  private void mute(Call call) {
    long seconds = call.body(AlarmMute.class).seconds();
    new FieldCheck()
        .require(
            seconds >= 0 && seconds <= TimeUnit.DAYS.toSeconds(365),
            "seconds",
            "must be between 0 and a year")
        .throwIfAny();
    Alarm alarm = alarm(call);
    Alarm before = described(alarm);
    incidents.mute(alarm, Duration.ofSeconds(seconds));
    audit.note(call, before, described(alarm));
  }
}
