package io.relais.broker.device;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Partial information about a client ID. Each loop of each node may know a part, and [#with]
/// merges the parts. Immutable. All times are on the store's clock.
///
/// @param visits the client's latest connections: the open connection first, then the others by end
///   time, newest first
/// @param values the latest sampled message of each topic, newest first
/// @param refusedLogin the latest refused login. Anybody can try to log in with this client ID, so
///   the attempt may not come from the device that the other fields describe
/// @param refusedMessage the latest sampled refusal of a message or subscription
public record DeviceFacts(
    String clientId,
    List<Visit> visits,
    List<Value> values,
    @Nullable Refusal refusedLogin,
    @Nullable Refusal refusedMessage) {
  public static final int VALUES_MAX = 32;
  static final int VISITS_MAX = 6;

  /// The number of recent takeovers that suggests that two devices share a client ID. A single
  /// device also takes over its own session if it reconnects before its old connection has timed
  /// out, but rarely this often.
  private static final int DUPLICATE_TAKEOVERS = 4;

  private static final long DUPLICATE_MILLIS = 120_000;

  /// The estimated memory for this record, its lists and its table entry.
  private static final int OVERHEAD_BYTES = 512;

  private static final int OBJECT_BYTES = 48;

  /// A connection that was accepted.
  ///
  /// @param seenMillis when the client's last packet arrived
  /// @param skippedMillis when the client last published a message that was not sampled, or 0 if it
  ///   never did
  /// @param endMillis when the connection ended, or [#OPEN] while it is open
  /// @param reason why the connection ended, as reported in events, or null while it is open
  public record Visit(
      String node,
      String address,
      @Nullable String username,
      long beginMillis,
      long seenMillis,
      long skippedMillis,
      long endMillis,
      @Nullable String reason) {
    public static final long OPEN = Long.MAX_VALUE;
  }

  /// A sampled message.
  ///
  /// @param payload the first bytes of the payload. Must not be modified
  /// @param payloadBytes the full size of the payload
  public record Value(
      String topic, @Nullable String username, long millis, byte[] payload, int payloadBytes) {}

  /// A refused login, message or subscription.
  ///
  /// @param topic the topic, or null for a login
  /// @param listener null in the response of a node that runs version 1
  public record Refusal(
      long millis,
      String address,
      @Nullable String topic,
      String reason,
      @Nullable String detail,
      @Nullable String listener) {}

  public DeviceFacts {
    visits = List.copyOf(visits);
    values = List.copyOf(values);
  }

  public static DeviceFacts of(String clientId, Visit... visits) {
    return new DeviceFacts(clientId, List.of(visits), List.of(), null, null);
  }

  /// Merges these facts with other facts about the same client ID.
  ///
  /// @param other takes precedence where the times are equal
  public DeviceFacts with(DeviceFacts other) {
    return new DeviceFacts(
        clientId,
        newest(other.visits, visits, Visit::endMillis, visit -> visit, VISITS_MAX),
        newest(other.values, values, Value::millis, Value::topic, VALUES_MAX),
        newer(refusedLogin, other.refusedLogin),
        newer(refusedMessage, other.refusedMessage));
  }

  private static <T> List<T> newest(
      List<T> first, List<T> other, ToLongFunction<T> time, Function<T, Object> key, int maxItems) {
    if (first.isEmpty() || other.isEmpty()) {
      return first.isEmpty() ? other : first;
    }
    if (first.size() == 1
        && other.size() == 1
        // fast path for merging two single items with the same key, as for a sensor with one topic
        && key.apply(first.get(0)).equals(key.apply(other.get(0)))) {
      return time.applyAsLong(first.get(0)) >= time.applyAsLong(other.get(0)) ? first : other;
    }
    List<T> all = new ArrayList<>(first);
    all.addAll(other);
    all.sort(Comparator.comparingLong(time).reversed());
    var keys = new HashSet<Object>();
    all.removeIf(item -> keys.size() == maxItems || !keys.add(key.apply(item)));
    return all;
  }

  private static @Nullable Refusal newer(@Nullable Refusal first, @Nullable Refusal other) {
    return other == null || first != null && first.millis > other.millis ? first : other;
  }

  /// Returns the sampled messages, except those of another user who had this client ID earlier.
  public List<Value> ownValues() {
    return values.stream()
        .filter(
            value -> visits.isEmpty() || Objects.equals(value.username, visits.getFirst().username))
        .toList();
  }

  /// Whether this sampled message may not be the latest on its topic, because the client has since
  /// published a message that was not sampled.
  public boolean mayBeOutdated(Value value) {
    return visits.stream().anyMatch(visit -> visit.skippedMillis >= value.millis);
  }

  /// Returns a copy that keeps only the newest `maxValues` sampled messages.
  public DeviceFacts withValues(int maxValues) {
    return new DeviceFacts(
        clientId,
        visits,
        values.subList(0, Math.min(maxValues, values.size())),
        refusedLogin,
        refusedMessage);
  }

  /// Whether two devices seem to share this client ID and keep disconnecting each other.
  public boolean looksDuplicate(long nowMillis) {
    return recentTakeovers(nowMillis) >= DUPLICATE_TAKEOVERS;
  }

  public long recentTakeovers(long nowMillis) {
    return visits.stream()
        .filter(visit -> "session-taken-over".equals(visit.reason))
        .filter(visit -> nowMillis - visit.endMillis < DUPLICATE_MILLIS)
        .count();
  }

  /// Estimates the memory that this record uses.
  long bytes() {
    long bytes = OVERHEAD_BYTES + bytes(clientId) + bytes(refusedLogin) + bytes(refusedMessage);
    for (Visit visit : visits) {
      bytes += OBJECT_BYTES + bytes(visit.address) + bytes(visit.username) + bytes(visit.reason);
    }
    for (Value value : values) {
      bytes += OBJECT_BYTES + bytes(value.topic) + bytes(value.username) + value.payload.length;
    }
    return bytes;
  }

  private static long bytes(@Nullable Refusal refusal) {
    return refusal == null
        ? 0
        : OBJECT_BYTES
            + bytes(refusal.address)
            + bytes(refusal.topic)
            + bytes(refusal.reason)
            + bytes(refusal.detail);
  }

  private static long bytes(@Nullable String text) {
    return text == null ? 0 : OBJECT_BYTES + 2L * text.length();
  }
}
