package io.relais.broker.rewrite;

import io.relais.broker.access.Client;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the rewritten topics of a client, so that each topic is rewritten only once.
///
/// Owner: the session's loop. Limits: [#SLOTS] topics of up to [#TOPIC_BYTES_MAX] bytes. A new
/// topic replaces the topic that was cached in the same slot.
public final class Rewriter {
  private static final int SLOTS = 64;
  private static final int TOPIC_BYTES_MAX = 1_024;

  /// The result of rewriting the topic `from`.
  ///
  /// @param to the new topic, or null if the topic is unchanged
  /// @param refused why the topic cannot be rewritten, or null
  public record Known(byte[] from, byte @Nullable [] to, @Nullable String refused) {}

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

  /// Rewrites a topic that has already been validated, and caches the result.
  public Known of(byte[] array, int start, int end) {
    byte[] from = Arrays.copyOfRange(array, start, end);
    Known known =
        switch (rules.ofTopic(new String(from, StandardCharsets.UTF_8), client)) {
          case Rewrites.Outcome.Same() -> new Known(from, null, null);
          case Rewrites.Outcome.Other(String topic, int unused) ->
              new Known(from, topic.getBytes(StandardCharsets.UTF_8), null);
          case Rewrites.Outcome.Refused(String reason, int unused) -> new Known(from, null, reason);
        };
    if (from.length <= TOPIC_BYTES_MAX) {
      slots[slot(array, start, end)] = known;
    }
    return known;
  }

  private static int slot(byte[] array, int start, int end) {
    int hash = end - start;
    for (int i = start; i < end; i++) {
      hash = 31 * hash + array[i];
    }
    return (hash * 0x9E3779B9) >>> 26;
  }
}
