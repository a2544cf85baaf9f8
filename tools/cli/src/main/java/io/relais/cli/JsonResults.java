package io.relais.cli;

import io.relais.api.Json;
import io.relais.server.store.StoreFiles;
import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The output of `--json` in the commands that check, restore and recover a data directory.
final class JsonResults {
  private JsonResults() {}

  static ObjectNode of(StoreFiles.Checked checked) {
    ObjectNode all = Json.MAPPER.createObjectNode().put("sound", checked.isSound());
    StoreCommand.numbers(checked.contents()).forEach(all::put);
    all.put("history", StoreCommand.history(checked)).put("damageCount", checked.damageCount());
    ArrayNode damages = all.putArray("damages");
    for (StoreFiles.Damage damage : checked.damages()) {
      damages.addObject().put("where", damage.where()).put("what", damage.what());
    }
    return all;
  }

  /// @param result the value of the `result` field, unless the data is damaged
  static ObjectNode of(String result, StoreFiles.Checked checked) {
    ObjectNode all =
        Json.MAPPER.createObjectNode().put("result", checked.isSound() ? result : "damaged");
    if (!checked.isSound()) {
      StoreFiles.Damage first = checked.damages().getFirst();
      all.put(
          "message",
          "The data is damaged in %d places, first in %s: %s"
              .formatted(checked.damageCount(), first.where(), first.what()));
    }
    return all.setAll(of(checked));
  }

  static ObjectNode failure(String result, IOException failure) {
    return Json.MAPPER
        .createObjectNode()
        .put("result", result)
        .put("message", Failures.sentence(failure));
  }

  static void print(ObjectNode result, CommandSpec command) {
    command.commandLine().getOut().println(Json.MAPPER.writeValueAsString(result));
    command.commandLine().getOut().flush();
  }
}
