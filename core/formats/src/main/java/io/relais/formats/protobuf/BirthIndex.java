package io.relais.formats.protobuf;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Finds a metric by alias or by name in the summary of a Sparkplug [Birth], a string with one line
/// per metric. The index takes only 16 bytes per metric, so it is cached for as long as that string
/// is referenced. Immutable.
final class BirthIndex {
  private static final Map<String, BirthIndex> KNOWN =
      Collections.synchronizedMap(new WeakHashMap<>());

  // Each element holds the hash of an alias or a name in its upper 32 bits, and the position of the
  // metric's line in its lower 32 bits. Both arrays are sorted.
  private final long[] byAlias;
  private final long[] byName;

  static BirthIndex of(String summary) {
    return KNOWN.computeIfAbsent(summary, BirthIndex::new);
  }

  private BirthIndex(String summary) {
    LongStream.Builder aliases = LongStream.builder();
    LongStream.Builder names = LongStream.builder();
    for (int at = 0; at < summary.length(); at = end(summary, at) + 1) {
      Line line = line(summary, at);
      aliases.add((long) line.alias.hashCode() << 32 | at);
      names.add((long) line.name.hashCode() << 32 | at);
    }
    byAlias = aliases.build().sorted().toArray();
    byName = names.build().sorted().toArray();
  }

  record Line(String alias, int type, String name) {}

  @Nullable Line withAlias(String summary, long alias) {
    return find(summary, byAlias, Long.toString(alias), Line::alias);
  }

  @Nullable Line withName(String summary, String name) {
    return find(summary, byName, name, Line::name);
  }

  /// Finds the line with the given key. If a key occurs more than once, the last line wins. The
  /// search stops after 64 hash collisions, which only a deliberately crafted Sparkplug birth
  /// message has.
  private static @Nullable Line find(
      String summary, long[] index, String key, Function<Line, String> keyOf) {
    int last = -2 - Arrays.binarySearch(index, (long) key.hashCode() << 32 | Integer.MAX_VALUE);
    for (int i = last; i >= Math.max(0, last - 64) && index[i] >> 32 == key.hashCode(); i--) {
      Line line = line(summary, (int) index[i]);
      if (keyOf.apply(line).equals(key)) {
        return line;
      }
    }
    return null;
  }

  private static Line line(String summary, int at) {
    int type = summary.indexOf(' ', at) + 1;
    int name = summary.indexOf(' ', type) + 1;
    return new Line(
        summary.substring(at, type - 1),
        Integer.parseInt(summary, type, name - 1, 10),
        summary.substring(name, end(summary, name)));
  }

  private static int end(String summary, int at) {
    int end = summary.indexOf('\n', at);
    return end < 0 ? summary.length() : end;
  }
}
