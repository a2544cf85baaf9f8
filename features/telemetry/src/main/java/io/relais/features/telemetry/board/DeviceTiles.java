package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.Json;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.node.declared.Declarations;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Renames, moves and removes the tiles of a device on all boards that are not declared in a file.
///
/// Owner: any thread that may block. A board is replaced only if it has not changed since it was
/// read.
public final class DeviceTiles {
  private static final String BOARDS = "boards";
  private static final int ATTEMPTS_MAX = 5;

  /// Separates the device name from the value name in a tile's title.
  private static final String SEPARATOR = " · ";

  /// @param room the room, or empty if there is none
  public record Label(String name, String room) {}

  private final DocumentStore store;

  public DeviceTiles(DocumentStore store) {
    this.store = store;
  }

  /// Returns all boards by name.
  public Map<String, Board> boards() {
    return new DocumentCollection<>(store, BOARDS, Board.class).all();
  }

  public boolean isDeclared(String board) {
    return Declarations.isDeclared(store, BOARDS, board);
  }

  /// Returns the part of the title before the separator, which is the device name if the title was
  /// generated. The result is empty if the tile has no title.
  public static String deviceNameIn(Board.Tile tile) {
    return tile.title().split(SEPARATOR, 2)[0];
  }

  /// Updates the device name and the room on a device's tiles. A title that does not begin with the
  /// old name is kept, and so is a room that differs from the old room.
  public void relabel(Predicate<Board.Tile> isOfDevice, Label before, Label after) {
    editBoards(
        tiles -> {
          for (JsonNode json : tiles) {
            Board.Tile tile = tileOf(json);
            if (isOfDevice.test(tile)) {
              relabel(tile, (ObjectNode) json, before, after);
            }
          }
        });
  }

  private static void relabel(Board.Tile tile, ObjectNode json, Label before, Label after) {
    if ((tile.title() + SEPARATOR).startsWith(before.name + SEPARATOR)) {
      String title = after.name + tile.title().substring(before.name.length());
      json.put("title", Texts.cut(title, Rule.NAME_MAX));
    }
    if (tile.device() != null && requireNonNullElse(tile.room(), "").equals(before.room)) {
      if (after.room.isEmpty()) {
        json.remove("room");
      } else {
        json.put("room", after.room);
      }
    }
  }

  public void remove(Predicate<Board.Tile> isOfDevice) {
    editBoards(tiles -> tiles.removeIf(json -> isOfDevice.test(tileOf(json))));
  }

  private static Board.Tile tileOf(JsonNode json) {
    return Json.MAPPER.treeToValue(json, Board.Tile.class);
  }

  private void editBoards(Consumer<ArrayNode> edit) {
    for (String board : List.copyOf(store.texts(BOARDS).keySet())) {
      for (int attempt = 1; !isDeclared(board) && !tryEdit(board, edit); attempt++) {
        if (attempt == ATTEMPTS_MAX) {
          throw ApiException.conflict(
              "The tiles of the board '%s' were not updated, because somebody else is changing it"
                  .formatted(board));
        }
      }
    }
  }

  /// @return false if the board has changed since it was read
  private boolean tryEdit(String name, Consumer<ArrayNode> edit) {
    String stored = store.texts(BOARDS).get(name);
    if (stored == null) {
      return true;
    }
    JsonNode before = Json.MAPPER.readTree(stored);
    JsonNode after = before.deepCopy();
    edit.accept((ArrayNode) after.get("tiles"));
    return after.equals(before)
        || BrokerAnswers.found(
            store.submit(
                store.hasFormat(ClusterFormats.FOURTH)
                    ? new Command.ReplaceDocument(BOARDS, name, stored, after.toString())
                    : new Command.PutDocument(BOARDS, name, false, after.toString())));
  }
}
