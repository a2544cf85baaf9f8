package io.relais.features.telemetry.board;

import io.relais.api.Board;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.FieldCheck;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Exports and applies the `boards` section of a declaration, which is the file that `relais ctl
/// apply` reads.
record DeclaredBoards(
    DocumentCollection<Board> boards,
    DocumentCollection<String> linkHashes,
    DocumentCollection<String> choices,
    BiConsumer<String, Board> check)
    implements Declarable {
  /// @param start whether this board is the dashboard's start page, or null to let users choose
  ///   that in the dashboard
  record Entry(List<Board.Tile> tiles, @Nullable Boolean start) {}

  @Override
  public String section() {
    return "boards";
  }

  @Override
  public Object export() {
    Map<String, Entry> all = new TreeMap<>();
    boards
        .all()
        .forEach(
            (name, board) -> all.put(name, new Entry(board.tiles(), isStart(name) ? true : null)));
    return all;
  }

  private boolean isStart(String name) {
    return name.equals(choices.get(BoardEndpoints.START));
  }

  @Override
  public void plan(Map<String, JsonNode> desired, Set<String> removed, ChangeSet changes) {
    Set<String> starts = new TreeSet<>();
    Set<String> noStarts = new HashSet<>(removed);
    changes.each(
        desired,
        Entry.class,
        (name, given) -> {
          var board = new Board(null, given.tiles, null, null);
          check.accept(name, board);
          Board before = boards.get(name);
          if (changes.differs(
              name,
              before == null
                  ? null
                  : new Entry(before.tiles(), given.start == null ? null : isStart(name)),
              given)) {
            changes.add(() -> boards.change(name, board));
          }
          if (given.start != null) {
            (given.start ? starts : noStarts).add(name);
          }
        });
    for (String name : removed) {
      if (changes.differs(name, boards.get(name), null)) {
        changes.add(() -> boards.change(name, null));
        changes.add(() -> linkHashes.change(name, null));
      }
    }
    Declarable.requireAtMost(BoardEndpoints.BOARDS_MAX, boards.ids(), desired.keySet(), removed);
    new FieldCheck()
        .require(starts.size() < 2, "", "can have only one start board, but has " + starts)
        .throwIfAny();
    String start = starts.stream().findFirst().orElse(null);
    if (start == null ? noStarts.stream().anyMatch(this::isStart) : !isStart(start)) {
      changes.add(() -> choices.change(BoardEndpoints.START, start));
    }
  }
}
