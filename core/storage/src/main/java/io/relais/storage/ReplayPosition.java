package io.relais.storage;

import io.relais.storage.table.StoreException;

/// Where a `$replay` subscription continues reading recorded messages.
///
/// @param stream the ID of the message log that the subscription reads
/// @param offset the offset of the next message in that log
/// @param sinceMillis 0 if `offset` is exact. Otherwise, the replay must first search for the first
///   message that arrived at this time or later. It begins at that message or at `offset`,
///   whichever comes first
public record ReplayPosition(long stream, long offset, long sinceMillis) {
  public ReplayPosition at(long exactOffset) {
    return new ReplayPosition(stream, exactOffset, 0);
  }

  /// Returns the string form that is stored in the subscription's record.
  String text() {
    return stream + " " + offset + " " + sinceMillis;
  }

  /// @throws StoreException if `text` is not a valid position
  public static ReplayPosition parse(String text) {
    String[] parts = text.split(" ", -1);
    String problem = "The position of a replay is '" + text + "'; it must be three numbers";
    if (parts.length != 3) {
      throw new StoreException(problem);
    }
    try {
      return new ReplayPosition(
          Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    } catch (NumberFormatException e) {
      throw new StoreException(problem, e);
    }
  }
}
