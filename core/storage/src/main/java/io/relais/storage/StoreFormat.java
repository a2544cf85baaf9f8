package io.relais.storage;

import java.util.List;
import java.util.OptionalInt;

/// The formats of data directories, backups and exports that this version reads.
public final class StoreFormat {
  /// The format of the first release. Its tables need a [Migration].
  static final int FIRST = 1;

  /// The oldest format whose tables can be read without migration. Later formats only add records.
  static final int OLDEST = 5;

  /// All readable formats. Formats 2 to 4 were never released.
  public static final List<Integer> KNOWN =
      List.of(FIRST, OLDEST, 6, 7, 8, 9, 10, DataDirectory.FORMAT);

  private static final String PREFIX = "relais store format ";

  private StoreFormat() {}

  /// Returns the store format that a node writes while it uses the given cluster format.
  static int of(int clusterFormat) {
    if (clusterFormat < ClusterFormats.FOURTH) {
      return clusterFormat < ClusterFormats.SECOND ? OLDEST : 6;
    }
    if (clusterFormat < ClusterFormats.SIXTH) {
      return clusterFormat < ClusterFormats.FIFTH ? 7 : 8;
    }
    if (clusterFormat < ClusterFormats.NINTH) {
      return clusterFormat < ClusterFormats.EIGHTH ? 9 : 10;
    }
    return DataDirectory.FORMAT;
  }

  /// The line that names a format in a data directory or a backup.
  static String line(int format) {
    return PREFIX + format + "\n";
  }

  /// @return empty if the line names no known format
  static OptionalInt parse(String line) {
    return KNOWN.stream()
        .mapToInt(Integer::intValue)
        .filter(format -> line.strip().equals(PREFIX + format))
        .findFirst();
  }
}
