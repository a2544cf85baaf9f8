package io.relais.broker.administration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.Sha256;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Chooses the name under which the store keeps the messages of a bridge or webhook. It is the
/// configured name, unless a removed entry has left messages under that name, and both its address
/// and its topics were different. The new entry must not get those messages, so it uses `NAME~2`.
///
/// A configured name can end with `@` and a scope, such as a tenant. The number precedes the scope.
public final class BacklogNames {
  private static final Pattern NUMBERED = Pattern.compile("^([^~@]*)~\\d+");
  private static final int HASH_CHARS = 32;

  /// A name under which the store has data.
  ///
  /// @param fingerprint the [#fingerprint] of the entry that last used the name, or null if none is
  ///   stored
  /// @param isActive whether a node still configures that entry
  public record Stored(
      String name, @Nullable String fingerprint, boolean isActive, boolean hasMessages) {}

  private BacklogNames() {}

  /// Identifies a destination. It consists of hashes, because an address can contain a secret.
  public static String fingerprint(String address, Collection<String> topics) {
    return hash(address) + hash(String.join("\0", new TreeSet<>(topics)));
  }

  private static String hash(String text) {
    return Sha256.hex(text.getBytes(UTF_8)).substring(0, HASH_CHARS);
  }

  /// Whether two fingerprints have the same address or the same topics.
  ///
  /// @param stored null matches every fingerprint
  public static boolean isSameDestination(@Nullable String stored, String fingerprint) {
    return stored == null
        || stored.startsWith(fingerprint.substring(0, HASH_CHARS))
        || stored.endsWith(fingerprint.substring(HASH_CHARS));
  }

  /// An entry that stays configured keeps its backlog, unless its new settings are closer to those
  /// of a removed entry that has messages.
  ///
  /// @param stored the stored names whose [#configuredName] is `name`
  public static String choose(String name, String fingerprint, List<Stored> stored) {
    return stored.stream()
        .filter(
            backlog -> backlog.isActive() || isSameDestination(backlog.fingerprint(), fingerprint))
        .min(
            Comparator.comparing((Stored backlog) -> !backlog.isActive() && !backlog.hasMessages())
                .thenComparing(backlog -> !fingerprint.equals(backlog.fingerprint()))
                .thenComparing(backlog -> !isSameDestination(backlog.fingerprint(), fingerprint))
                .thenComparing(backlog -> !backlog.isActive())
                .thenComparing(Stored::name))
        .map(Stored::name)
        .orElseGet(() -> firstFree(name, stored));
  }

  private static String firstFree(String name, List<Stored> stored) {
    List<String> taken = stored.stream().filter(Stored::hasMessages).map(Stored::name).toList();
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(number -> number == 1 ? name : name.replaceFirst("^[^@]*", "$0~" + number))
        .filter(candidate -> !taken.contains(candidate))
        .findFirst()
        .orElseThrow();
  }

  /// Removes the number that [#choose] may have added.
  public static String configuredName(String stored) {
    return stored.indexOf('~') < 0 ? stored : NUMBERED.matcher(stored).replaceFirst("$1");
  }
}
