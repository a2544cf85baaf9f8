package io.relais.features.telemetry.historyapi;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.DeletedPoints;
import io.relais.api.Items;
import io.relais.api.PendingDeletion;
import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.cluster.Store;
import io.relais.features.telemetry.history.HistoryTroubles;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Times;
import io.relais.rules.history.Column;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.TagFilter;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// API endpoints that delete recorded time series data, or show what retention is about to delete.
public record HistoryDeletionEndpoints(
    Telemetry telemetry, Store store, AuditLog audit, Clock clock) {
  private interface Work<T extends @Nullable Object> {
    T run() throws IOException, InterruptedException;
  }

  public void addTo(Operations operations) {
    operations
        .delete(
            "/api/v1/history/measurements/{name}",
            Role.ADMINISTRATOR,
            "Delete a measurement from the history, or some of its series")
        .query("tag", String[].class, HistoryEndpoints.TAG_DESCRIPTION)
        .query("exact", boolean.class, "Delete only the series that has no other tags than these")
        .of(new NodeScope.OnAll(this::goesThroughLog))
        .does(call -> run(() -> deleteSeries(call)));
    operations
        .delete(
            "/api/v1/history/points", Role.ADMINISTRATOR, "Delete a time range from the history")
        .query("measurement", String.class, "The name of the rule")
        .requires("measurement")
        .query("field", String.class, "Only the values of this field; default: all fields")
        .query("tag", String[].class, HistoryEndpoints.TAG_DESCRIPTION)
        .query(
            "from",
            String.class,
            "Start time, like `-1h`, `2027-01-31T12:00:00Z`, or milliseconds since 1970")
        .requires("from")
        .query("to", String.class, "End time (exclusive), in the same format as `from`, or `now`")
        .requires("to")
        .query(
            "timeZone",
            String.class,
            "Time zone, like `Europe/Paris`; dates begin at midnight in this zone")
        .query("dryRun", boolean.class, "Only show how much would be deleted")
        .gives(DeletedPoints.class)
        .handler(call -> run(() -> deleteRange(call)));
    operations
        .get(
            "/api/v1/history/pending-deletions",
            Role.VIEWER,
            "List data that is pending deletion because of a shorter retention or a clock jump")
        .givesPageOf(PendingDeletion.class)
        .of(NodeScope.listed(PendingDeletion.class))
        .handler(unused -> run(this::pending));
    operations
        .post("/api/v1/history/expire", Role.ADMINISTRATOR, "Apply pending deletions now")
        .query("measurement", String.class, "Apply the shorter retention of this measurement")
        .query("all", boolean.class, "Apply the shorter retentions of all measurements")
        .query(
            "trustClock",
            boolean.class,
            "Confirm that the system clock is right, although it has jumped ahead")
        .of(NodeScope.ALL)
        .does(call -> run(() -> expire(call)));
  }

  private static <T extends @Nullable Object> T run(Work<T> work) throws InterruptedException {
    try {
      return work.run();
    } catch (QueryException e) {
      throw ApiException.badRequest(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw ApiException.unavailable("The history is unavailable: " + e.getMessage());
    }
  }

  private boolean goesThroughLog(Call call) {
    // A node that has no rule for the measurement forwards the request. The others must then leave
    // the same mark in their histories, even if they still have the rule.
    boolean isForThisNode = store.isShared() && call.query("node") != null;
    return !isForThisNode && telemetry.ordersDeletions(call.path("name"));
  }

  /// An empty value selects the series that lack a tag.
  private TagFilter withoutOtherTags(TagFilter given, String name) throws IOException {
    Map<String, Set<String>> tags = new HashMap<>(given.tags());
    find(name).stream()
        .flatMap(found -> found.columns(Column.Kind.TAG).stream())
        .forEach(tag -> tags.putIfAbsent(tag.name(), Set.of("")));
    return new TagFilter(tags);
  }

  /// Deletes the matching series. Having nothing to delete is not an error, so the request can be
  /// retried.
  private long deleteSeries(Call call) throws IOException, InterruptedException {
    String name = call.path("name");
    TagFilter given = HistoryEndpoints.tags(call.repeated("tag"));
    boolean isCountExact = telemetry.prepareDeletion(name) == null;
    if (call.flag("exact") && find(name).isEmpty()) {
      throw ApiException.notFound("There is no measurement '" + name + "' on this node");
    }
    TagFilter tags = call.flag("exact") ? withoutOtherTags(given, name) : given;
    long deleted =
        find(name).stream()
            .flatMap(found -> found.series().values().stream())
            .filter(tags::matches)
            .count();
    if (goesThroughLog(call)) {
      telemetry.delete(name, List.of(Deletion.ofSeries(tags)));
    } else {
      telemetry.deleteHere(name, tags);
    }
    if (deleted > 0 || !isCountExact) {
      audit.note(call, Map.of("series", deleted, "tags", call.repeated("tag")), null);
    }
    return deleted;
  }

  private Optional<Measurement> find(String name) throws IOException {
    return telemetry.queries().measurements().stream()
        .filter(measurement -> measurement.name().equalsIgnoreCase(name))
        .findFirst();
  }

  private DeletedPoints deleteRange(Call call) throws IOException, InterruptedException {
    String name = requireNonNullElse(call.query("measurement"), "");
    Deletion deletion = deletion(call, name);
    requireCorrections(telemetry, store);
    call.warn(telemetry.prepareDeletion(name));
    requireField(name, deletion.field());
    if (store.isShared() && !telemetry.ordersDeletions(name)) {
      throw ApiException.conflict(
          "No data rule '%s' writes to the history, so the other nodes would miss the deletion. Create the rule again first, or delete whole series"
              .formatted(name));
    }
    Deletion.Extent extent =
        requireNonNull(telemetry.history().corrections()).preview(name, deletion);
    var deleted =
        new DeletedPoints(
            extent.points(),
            extent.summaries(),
            Instant.ofEpochMilli(extent.fromMillis()),
            Instant.ofEpochMilli(extent.belowMillis()));
    if (!call.flag("dryRun")) {
      telemetry.delete(name, List.of(deletion));
      audit.note(
          call,
          Map.of(
              "measurement",
              name,
              "field",
              requireNonNullElse(deletion.field(), "*"),
              "tags",
              call.repeated("tag"),
              "deleted",
              deleted),
          null);
    }
    return deleted;
  }

  static void requireCorrections(Telemetry telemetry, Store store) {
    if (telemetry.history().corrections() == null) {
      throw ApiException.conflict(
          "The history of this node cannot delete time ranges or replace values");
    }
    if (!telemetry.canCorrect()) {
      throw ApiException.conflict("The history cannot be corrected yet: " + Store.NOT_FINALIZED);
    }
  }

  private Deletion deletion(Call call, String name) {
    var check = new FieldCheck();
    check.require(!name.isEmpty(), "measurement", "is missing; it is the name of a rule");
    check.require(
        !"".equals(call.query("field")), "field", "is empty; leave it out to delete all fields");
    Instant now = clock.instant();
    ZoneId zone = Times.zone("timeZone", call.query("timeZone"));
    long from = millis(call, "from", zone, now, check);
    long below = millis(call, "to", zone, now, check);
    check.throwIfAny();
    check.require(from < below, "from", "must be earlier than 'to'").throwIfAny();
    return new Deletion(
        HistoryEndpoints.tags(call.repeated("tag")), call.query("field"), from, below);
  }

  private static long millis(
      Call call, String parameter, @Nullable ZoneId zone, Instant now, FieldCheck check) {
    String written = call.query(parameter);
    check.require(
        written != null, parameter, "is missing; a deletion needs both ends of its range");
    return HistoryEndpoints.millis(
        written, zone, Times.instant(parameter, written, now, now, check));
  }

  private void requireField(String name, @Nullable String field) throws IOException {
    Measurement measurement =
        find(name)
            .orElseThrow(
                () -> ApiException.notFound("The history has no measurement '" + name + "'"));
    if (field != null
        && Stream.of(Column.Kind.NUMBER, Column.Kind.TEXT)
            .flatMap(kind -> measurement.columns(kind).stream())
            .noneMatch(column -> column.name().equals(field))) {
      throw ApiException.notFound(
          "'%s' has no field '%s'; 'relais ctl history measurements' lists its fields"
              .formatted(name, field));
    }
  }

  private Items<PendingDeletion> pending() throws IOException {
    return new Items<>(
        telemetry.history().pendingDeletions().stream()
            .map(
                pending ->
                    new PendingDeletion(
                        pending.measurement(),
                        store.node(),
                        pending.points(),
                        pending.summaries(),
                        Instant.ofEpochMilli(pending.fromMillis()),
                        Instant.ofEpochMilli(pending.belowMillis()),
                        Optional.ofNullable(pending.dueMillis())
                            .map(Instant::ofEpochMilli)
                            .orElse(null),
                        HistoryTroubles.describe(pending)))
            .toList(),
        null);
  }

  private boolean expire(Call call) throws IOException {
    String name = call.query("measurement");
    boolean trustsClock = call.flag("trustClock");
    if (Stream.of(name != null, call.flag("all"), trustsClock).filter(isGiven -> isGiven).count()
        != 1) {
      throw ApiException.badRequest("Specify exactly one of measurement, all and trustClock");
    }
    if (trustsClock) {
      telemetry.history().trustClock();
    } else {
      if (name != null) {
        requireField(name, null);
      }
      telemetry.history().applyRetention(name);
    }
    audit.note(
        call,
        null,
        trustsClock
            ? Map.of("trustClock", true)
            : Map.of("measurement", requireNonNullElse(name, "*")));
    return true;
  }
}
