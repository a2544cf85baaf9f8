package io.relais.broker.rewrite;

import io.relais.broker.access.Client;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Caches the rewritten topics of a client, so that each topic is rewritten only once.
///
/// Owner: the session's loop. Limits: [#SLOTS] topics of up to [#TOPIC_BYTES_MAX] bytes. A new
/// topic replaces the topic that was cached in the same slot.
public final class Rewriter {
  private static final int SLOTS = 64;
  private static final int TOPIC_BYTES_MAX = 1_024;
  private static final int KNOWN_BYTES = 64;

  /// The result of rewriting the topic `from`.
  ///
  /// @param to the new topic, or null if the topic is unchanged
  /// @param refused why the topic cannot be rewritten, or null
  public record Known(byte[] from, byte @Nullable [] to, @Nullable String refused) {
    public boolean isWorthCaching() {
      return from.length <= TOPIC_BYTES_MAX;
    }

    public int heapBytes() {
      return KNOWN_BYTES + from.length + (to == null ? 0 : to.length);
    }
  }

  private final Rewrites rules;
  private final Client client;
  private final @Nullable Known[] slots = new Known[SLOTS];

  public Rewriter(Rewrites rules, Client client) {
    this.rules = rules;
    this.client = client;
  }

  /// @return the cached result, or null if this topic is not cached
  public @Nullable Known find(byte[] array, int start, int end) {
    Known known = slots[slot(array, start, end)];
    return known != null && Arrays.equals(known.from, 0, known.from.length, array, start, end)
        ? known
        : null;
  }

  /// Rewrites a topic that has already been validated.
  public Known of(byte[] array, int start, int end) {
    byte[] from = Arrays.copyOfRange(array, start, end);
    return switch (rules.ofTopic(new String(from, StandardCharsets.UTF_8), client)) {
      case Rewrites.Outcome.Same() -> new Known(from, null, null);
      case Rewrites.Outcome.Other(String topic, int unused) ->
          new Known(from, topic.getBytes(StandardCharsets.UTF_8), null);
      case Rewrites.Outcome.Refused(String reason, int unused) -> new Known(from, null, reason);
    };
  }

  /// @return the [Known#heapBytes] of the result that this one replaces, or 0
  public int cache(Known known) {
    int slot = slot(known.from, 0, known.from.length);
    Known replaced = slots[slot];
    slots[slot] = known;
    return replaced == null ? 0 : replaced.heapBytes();
  }

  public long cachedBytes() {
    return Arrays.stream(slots).filter(Objects::nonNull).mapToLong(Known::heapBytes).sum();
  }

  private static int slot(byte[] array, int start, int end) {
    int hash = end - start;
    for (int i = start; i < end; i++) {
      hash = 31 * hash + array[i];
    }
    return (hash * 0x9E3779B9) >>> 26;
  }
}
