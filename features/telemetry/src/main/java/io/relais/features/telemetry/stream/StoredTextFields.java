package io.relais.features.telemetry.stream;

import io.relais.api.Json;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import java.util.List;
import java.util.Map;
import tools.jackson.core.type.TypeReference;

/// Keeps the [TextFields] of one sink in the store, with one document for each rule that has text.
///
/// Owner: the thread that writes to the sink.
final class StoredTextFields {
  private static final String COLLECTION = "sink-text-fields";
  private static final TypeReference<Map<String, Boolean>> FIELDS = new TypeReference<>() {};

  private final String prefix;
  private final Store store;
  private final Lane lane;
  private boolean hasCleanedUp;

  /// @param lane the lane that also saves the sink's offset, so that a document is stored first
  StoredTextFields(String follower, Store store, Lane lane) {
    prefix = follower + "/";
    this.store = store;
    this.lane = lane;
  }

  TextFields of(String rule) {
    return new TextFields(saved(store, prefix + rule), fields -> save(rule, fields));
  }

  /// For old messages that are sent again, which must not overwrite what later ones have shown.
  static TextFields unchanging(String follower, Store store, String rule) {
    return new TextFields(saved(store, follower + "/" + rule), unused -> {});
  }

  private static Map<String, Boolean> saved(Store store, String id) {
    String json = store.documents().get(COLLECTION, id);
    return json == null ? Map.of() : Json.MAPPER.readValue(json, FIELDS);
  }

  private void save(String rule, Map<String, Boolean> fields) {
    if (!hasCleanedUp) {
      hasCleanedUp = true;
      for (String id : List.copyOf(store.documents().all(COLLECTION).keySet())) {
        if (id.startsWith(prefix) && store.streams().get(id.substring(prefix.length())) == null) {
          submit(new Command.DropDocument(COLLECTION, id));
        }
      }
    }
    submit(
        new Command.PutDocument(
            COLLECTION, prefix + rule, false, Json.MAPPER.writeValueAsString(fields)));
    lane.flush();
  }

  /// A full store refuses a document. That must not stop the sink, whose progress frees space.
  /// After a restart, the field's next text is then learned again.
  private void submit(Command command) {
    lane.submitLater(command, unused -> {});
  }
}
