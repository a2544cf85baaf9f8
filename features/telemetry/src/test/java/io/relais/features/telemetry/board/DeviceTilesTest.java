package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Board;
import io.relais.node.feature.MemoryDocuments;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeviceTilesTest {
  private final MemoryDocuments store = new MemoryDocuments();
  private final DeviceTiles tiles = new DeviceTiles(store);

  private void putBoard(String tileList) {
    store.texts("boards").put("Home", ("{'tiles': [" + tileList + "]}").replace('\'', '"'));
  }

  private List<String> titles() {
    return requireNonNull(tiles.boards().get("Home")).tiles().stream()
        .map(Board.Tile::title)
        .toList();
  }

  @Test
  void a_tile_that_somebody_adds_during_an_update_is_kept() {
    putBoard("{'title': 'Lamp'}");

    tiles.remove(
        tile -> {
          putBoard("{'title': 'Lamp'}, {'title': 'Door'}");
          return tile.title().equals("Lamp");
        });

    assertThat(titles()).containsExactly("Door");
  }

  @Test
  void a_longer_name_keeps_the_title_within_its_limit() {
    putBoard("{'title': 'A · " + "x".repeat(190) + "'}");

    tiles.relabel(
        _ -> true, new DeviceTiles.Label("A", ""), new DeviceTiles.Label("B".repeat(50), ""));

    assertThat(titles().getFirst()).startsWith("B".repeat(50) + " · x").hasSize(200);
  }
}
