package io.relais.plugins.history;

/// How much more all measurements together may add. Publishers choose tags and fields, so these
/// need limits.
///
/// Owner: the writer of the history.
final class Room {
  long series;
  long columns;
  long heapBytes;
}
