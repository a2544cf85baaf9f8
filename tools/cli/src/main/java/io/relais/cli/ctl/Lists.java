package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/// Reads lists page by page.
final class Lists {
  static final int ALL = Integer.MAX_VALUE;
  private static final int PAGE = 1_000;

  private Lists() {}

  /// @param more whether the node has more items
  record First(ArrayNode items, boolean more) {
    /// Whether any item has a value for a field.
    boolean has(String field) {
      return items.valueStream().anyMatch(item -> item.hasNonNull(field));
    }
  }

  /// Fetches all items of a list.
  static ArrayNode all(ApiClient api, String path, Map<String, ? extends @Nullable Object> query)
      throws IOException {
    return first(api, path, query, ALL).items();
  }

  /// Fetches the first items of a list, up to `maxItems`.
  static First first(
      ApiClient api, String path, Map<String, ? extends @Nullable Object> query, int maxItems)
      throws IOException {
    ArrayNode items = Json.MAPPER.createArrayNode();
    Map<String, @Nullable Object> pageQuery = new LinkedHashMap<>(query);
    do {
      pageQuery.put("limit", Math.min(PAGE, maxItems - items.size()));
      JsonNode page = api.call("GET", ApiClient.path(path, pageQuery), null, JsonNode.class);
      page.get("items").forEach(items::add);
      JsonNode next = page.get("next");
      pageQuery.put("cursor", next == null || next.isNull() ? null : next.stringValue());
    } while (pageQuery.get("cursor") != null && items.size() < maxItems);
    return new First(items, pageQuery.get("cursor") != null);
  }
}
