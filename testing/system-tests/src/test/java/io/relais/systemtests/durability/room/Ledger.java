package io.relais.systemtests.durability.room;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Records which messages were acknowledged for each destination, and which have arrived there.
///
/// Owner: any thread.
final class Ledger {
  private static final Pattern ID = Pattern.compile("id-[0-9]+-[A-Z_0-9]+-");

  private final Map<Destination, Set<String>> acknowledged = new EnumMap<>(Destination.class);
  private final Map<Destination, Set<String>> arrived = new EnumMap<>(Destination.class);
  private int lastNumber;

  Ledger() {
    for (Destination destination : Destination.values()) {
      acknowledged.put(destination, new HashSet<>());
      arrived.put(destination, new HashSet<>());
    }
  }

  /// Returns the ID for a new message. The ID names the way, so that a failure does.
  synchronized String nextId(Way way) {
    return "id-%d-%s-".formatted(++lastNumber, way);
  }

  synchronized void onAcknowledged(Destination destination, String id) {
    Objects.requireNonNull(acknowledged.get(destination)).add(id);
  }

  /// @param text a payload or a request, with any number of IDs
  synchronized void onArrived(Destination destination, String text) {
    Objects.requireNonNull(arrived.get(destination)).addAll(idsIn(text));
  }

  static Set<String> idsIn(String text) {
    return ID.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  synchronized Set<String> acknowledged(Destination destination) {
    return new TreeSet<>(Objects.requireNonNull(acknowledged.get(destination)));
  }

  synchronized Set<String> missing(Destination destination) {
    Set<String> missing = acknowledged(destination);
    missing.removeAll(Objects.requireNonNull(arrived.get(destination)));
    return missing;
  }
}
