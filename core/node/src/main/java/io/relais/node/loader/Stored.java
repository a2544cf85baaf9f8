package io.relais.node.loader;

import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The values set through the API, as they are kept in the store. They override the defaults, and
/// the file overrides them.
///
/// @param revision the revision number, or 0 if nothing has been set
/// @param values the values by key. A list is stored as one value
public record Stored(long revision, Map<String, JsonNode> values) {
  public static final Stored NONE = new Stored(0, Map.of());

  public Stored {
    values = Map.copyOf(values);
  }
}
