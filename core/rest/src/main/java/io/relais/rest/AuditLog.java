package io.relais.rest;

import io.relais.api.AuditEntry;
import io.relais.api.Json;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.TimeIds;
import io.relais.runtime.problem.ApiException;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Records all changes made through the API: who changed something, from where, and the values
/// before and after.
///
/// Owner: any thread. The audit entries are kept in the store. Limits: the newest [#KEPT_MAX]
/// entries, or fewer if they are large. Values have at most [#VALUE_CHARS_MAX] characters.
public final class AuditLog {
  static final int KEPT_MAX = 10_000;
  static final int VALUE_CHARS_MAX = 8_192;
  private static final int PATH_CHARS_MAX = 1_024;
  // the maximum number of entries that can wait for a quorum before they are stored
  private static final int WAITING_MAX = 1_000;

  private final DocumentCollection<AuditEntry> entries;
  private final Administration broker;
  private final TimeIds ids;
  private final AtomicLong waiting = new AtomicLong();

  public AuditLog(Administration broker) {
    this.broker = broker;
    this.entries = new DocumentCollection<>(broker, "audit", AuditEntry.class);
    this.ids = new TimeIds("%019d", broker.store());
  }

  /// Records a change made through the API.
  ///
  /// @param before the old value without secrets, or null if there was none
  /// @param after the new value without secrets, or null if the value was removed
  public void note(Call call, @Nullable Object before, @Nullable Object after) {
    note(
        call.caller().name(),
        call.address(),
        call.origin().method() + " " + path(call),
        before,
        after);
  }

  /// Records a change that was made from the command line on this node's machine.
  public void noteCommand(String command, Object after) {
    note("command line", broker.store().node(), command, null, after);
  }

  private void note(
      String who, String from, String action, @Nullable Object before, @Nullable Object after) {
    long now = broker.store().logTimeMillis();
    var entry =
        new AuditEntry(
            broker.store().calendar().now(),
            who,
            from,
            action,
            toLimitedJson(before),
            toLimitedJson(after));
    if (!broker.store().hasQuorum()) {
      noteLater(ids.next(now), entry);
      return;
    }
    entries.put(ids.next(now), entry);
    waiting.set(0);
    entries.dropOldest(KEPT_MAX);
  }

  /// Submits an entry without waiting until it is stored, for use while the cluster has no quorum.
  /// Downloads, such as a backup, are audited too, and must still work then.
  private void noteLater(String id, AuditEntry entry) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      throw ApiException.noQuorum(
          "Too many audit log entries are waiting for "
              + Objects.requireNonNull(broker.store().cluster()).missing());
    }
    entries.putLater(id, entry);
  }

  private static String path(Call call) {
    String path = call.origin().path();
    return path.length() <= PATH_CHARS_MAX ? path : path.substring(0, PATH_CHARS_MAX) + "...";
  }

  /// Replaces a value with its size if it is too large.
  private static @Nullable JsonNode toLimitedJson(@Nullable Object value) {
    if (value == null) {
      return null;
    }
    int length = Json.MAPPER.writeValueAsString(value).length();
    return Json.MAPPER.valueToTree(
        length <= VALUE_CHARS_MAX ? value : Map.of("leftOutCharacters", length));
  }

  public NavigableSet<String> newestFirst() {
    return entries.ids().descendingSet();
  }

  public @Nullable AuditEntry get(String id) {
    return entries.get(id);
  }
}
