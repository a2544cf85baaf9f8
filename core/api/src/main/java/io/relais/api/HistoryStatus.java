package io.relais.api;

import org.jspecify.annotations.Nullable;

/// Whether a cluster node's history has all points. A history is complete if no member that the
/// node can reach has more. Part of [Node].
///
/// @param state `complete`, `checking` (the node has not compared its history with the other nodes
///   yet), `copying` (it copies a fuller history), `stalled` (the copy or the comparison does not
///   advance), `partial` (another node has more, but also lacks points that this node has) or
///   `damaged`.
/// @param source The name of a node that has points that this node lacks. Null if none is known.
/// @param copiedBytes The number of bytes that the current copy has received.
/// @param totalBytes The size of the current copy, in bytes, or 0 if no copy is running.
/// @param detail An explanation of the state for operators. Null if the history is complete.
public record HistoryStatus(
    String state,
    @Nullable String source,
    long copiedBytes,
    long totalBytes,
    @Nullable String detail) {
  /// The `state` of a history that has all points.
  public static final String COMPLETE = "complete";

  /// The `state` of a history that has not been compared with the other nodes yet.
  public static final String CHECKING = "checking";

  /// The `state` of a history that is being replaced with a fuller one.
  public static final String COPYING = "copying";

  /// The `state` of a history whose copy or comparison does not advance.
  public static final String STALLED = "stalled";

  /// The `state` of a history that lacks points, and that no single other history can replace.
  public static final String PARTIAL = "partial";

  /// The `state` of a history whose files are damaged.
  public static final String DAMAGED = "damaged";
}
