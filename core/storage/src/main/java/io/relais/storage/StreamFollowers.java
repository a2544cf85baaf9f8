package io.relais.storage;

import static java.util.Objects.requireNonNull;

import io.relais.storage.StreamState.Position;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The followers of one stream, and the offsets that each of them still needs.
///
/// A follower that no node requests any more is *paused*. It keeps the messages that were waiting
/// for it, and skips all later messages until a node requests it again.
///
/// Owner: the applier. The maps are replaced and never changed, because other threads see them.
final class StreamFollowers {
  Map<String, List<String>> byNode;
  Map<String, Position> positions;
  Map<String, OffsetRanges> skipped;

  StreamFollowers(StreamState from) {
    byNode = from.wanted();
    positions = from.followers();
    skipped = from.skipped();
  }

  /// Sets the followers that a node requests. An added follower starts at the end of the stream. A
  /// follower that replaces another starts where the slowest follower is, so that a renamed sink
  /// gets its backlog. It never gets the messages of a follower that was paused earlier.
  ///
  /// @param next the end of the stream
  /// @param pauses whether a removed follower is paused. Otherwise, it loses its messages
  void set(String node, List<String> names, long next, boolean pauses) {
    Set<String> wasActive = active();
    List<String> before = byNode.get(node);
    String slowest = before != null && names.containsAll(before) ? null : slowestOf(wasActive);
    long start = slowest == null ? next : offsetOf(slowest);
    OffsetRanges inherited = slowest == null ? OffsetRanges.NONE : skippedBy(slowest);

    byNode = new TreeMap<>(byNode);
    if (names.isEmpty()) {
      byNode.remove(node);
    } else {
      byNode.put(node, List.copyOf(names));
    }
    Set<String> active = active();
    positions = new TreeMap<>(positions);
    skipped = new TreeMap<>(skipped);
    for (String name : active) {
      boolean isNew = positions.putIfAbsent(name, new Position(start, start, 0, 0, 0, 0)) == null;
      skipped.put(name, (isNew ? inherited : skippedBy(name)).within(0, next));
    }
    for (String name : wasActive) {
      if (active.contains(name)) {
        continue;
      }
      if (pauses) {
        skipped.put(name, skippedBy(name).plus(next, OffsetRanges.OPEN));
      } else {
        positions.remove(name);
      }
    }
    settle(next);
  }

  private Set<String> active() {
    Set<String> names = new TreeSet<>();
    byNode.values().forEach(names::addAll);
    return names;
  }

  private @Nullable String slowestOf(Set<String> names) {
    return names.stream().min(Comparator.comparingLong(this::offsetOf)).orElse(null);
  }

  void onFollowed(Command.Followed c, long next) {
    Position at = positions.get(c.follower());
    if (at != null && c.offset() > at.offset() && c.offset() <= next) {
      positions = new TreeMap<>(positions);
      positions.put(
          c.follower(),
          new Position(
              at.start(),
              c.offset(),
              at.lost(),
              at.unread() + c.unread(),
              at.written() + c.written(),
              at.rejected() + c.rejected()));
      settleIfNeeded(next);
    }
  }

  void onWritten(Command.Written written) {
    positions = new TreeMap<>(positions);
    positions.computeIfPresent(
        written.follower(),
        (name, at) ->
            new Position(
                at.start(),
                at.offset(),
                at.lost(),
                at.unread(),
                at.written() + written.points(),
                at.rejected()));
  }

  /// Counts the messages below `first` as lost for the followers that still needed them.
  void onDeletedBelow(long first, long next) {
    positions = new TreeMap<>(positions);
    positions.replaceAll((name, at) -> at.offset() >= first ? at : moved(name, at, first));
    settleIfNeeded(next);
  }

  /// Moves each of these followers back, so that it gets every message that any of them needs.
  ///
  /// @return whether a follower has moved
  boolean rewindTogether(Set<String> names) {
    long from = firstNeeded(names, 0);
    Map<String, Position> rewound = new TreeMap<>(positions);
    Map<String, OffsetRanges> ahead = new TreeMap<>(skipped);
    for (String name : names) {
      Position at = requireNonNull(positions.get(name));
      if (at.offset() > from) {
        rewound.put(
            name,
            new Position(
                Math.min(at.start(), from),
                from,
                at.lost(),
                at.unread(),
                at.written(),
                at.rejected()));
        OffsetRanges skips = skippedBy(name);
        for (long unneeded = firstUnneeded(names, from); unneeded < at.offset(); ) {
          long needed = firstNeeded(names, unneeded);
          skips = skips.plus(unneeded, Math.min(needed, at.offset()));
          unneeded = firstUnneeded(names, needed);
        }
        ahead.put(name, skips);
      }
    }
    ahead.values().removeIf(OffsetRanges::isEmpty);
    boolean hasMoved = !rewound.equals(positions);
    positions = rewound;
    skipped = ahead;
    return hasMoved;
  }

  /// Gives up the messages that wait for one follower, and its counters.
  void discard(String name, long next) {
    positions = new TreeMap<>(positions);
    positions.put(name, new Position(next, next, 0, 0, 0, 0));
    settle(next);
  }

  /// Moves a follower past messages that it has not processed. Skipped offsets count neither as
  /// lost nor as received.
  private Position moved(String name, Position at, long offset) {
    long lost = skippedBy(name).countOutside(at.offset(), offset);
    return new Position(
        at.start() + (offset - at.offset() - lost),
        offset,
        at.lost() + lost,
        at.unread(),
        at.written(),
        at.rejected());
  }

  private void settleIfNeeded(long next) {
    if (!skipped.isEmpty() || byNode.isEmpty()) {
      settle(next);
    }
  }

  /// Moves each follower past the offsets that it skips, and forgets the paused followers that have
  /// no messages left. A stream that no node requests forgets them only all at once, so that a
  /// follower that was up to date does not repeat the messages of a slower one when they return. A
  /// stream that is still requested remembers each follower that has lost messages.
  private void settle(long next) {
    Set<String> active = active();
    Map<String, Position> settled = new TreeMap<>();
    Map<String, OffsetRanges> ahead = new TreeMap<>();
    boolean keepsAll =
        active.isEmpty() && positions.keySet().stream().anyMatch(name -> needed(name, 0) < next);
    positions.forEach(
        (name, at) -> {
          long offset = Math.min(next, needed(name, 0));
          boolean hasLosses = at.lost() > 0 && !active.isEmpty();
          if (offset < next || keepsAll || hasLosses || active.contains(name)) {
            settled.put(name, moved(name, at, offset));
            ahead.put(name, skippedBy(name).within(offset, OffsetRanges.OPEN));
          }
        });
    ahead.values().removeIf(OffsetRanges::isEmpty);
    positions = settled;
    skipped = ahead;
  }

  /// The first offset at or after `from` that any follower needs, or [OffsetRanges#OPEN].
  long firstNeeded(long from) {
    return firstNeeded(positions.keySet(), from);
  }

  private long firstNeeded(Set<String> names, long from) {
    long first = OffsetRanges.OPEN;
    for (String name : names) {
      first = Math.min(first, needed(name, from));
    }
    return first;
  }

  /// The first offset at or after `from` that no follower needs, or [OffsetRanges#OPEN].
  long firstUnneeded(long from) {
    return firstUnneeded(positions.keySet(), from);
  }

  private long firstUnneeded(Set<String> names, long from) {
    long offset = from;
    long before;
    do {
      before = offset;
      for (String name : names) {
        if (needed(name, offset) == offset) {
          offset = skippedBy(name).firstInside(offset);
        }
      }
    } while (offset != before);
    return offset;
  }

  private long needed(String name, long from) {
    return skippedBy(name).firstOutside(Math.max(from, offsetOf(name)));
  }

  private long offsetOf(String name) {
    return requireNonNull(positions.get(name)).offset();
  }

  private OffsetRanges skippedBy(String name) {
    return skipped.getOrDefault(name, OffsetRanges.NONE);
  }
}
