package io.relais.broker.control;

import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationRevision;
import io.relais.api.Json;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The history of configuration changes made through the API. Each revision contains all values
/// that the API has set so far, so only the newest revision is in effect, and a change writes only
/// one document.
///
/// Owner: the lock of [ConfigurationEndpoints]. Limits: the newest [#KEPT_MAX] revisions, each with
/// up to [#VALUES_BYTES_MAX] bytes of values.
public final class Revisions {
  /// The name of the document collection that holds the revisions.
  public static final String COLLECTION = "configuration";

  public static final int KEPT_MAX = 200;
  public static final int VALUES_BYTES_MAX = 1 << 20;
  private static final int CHANGES_MAX = 500;

  private final DocumentCollection<ConfigurationRevision> revisions;

  public Revisions(DocumentCollection<ConfigurationRevision> revisions) {
    this.revisions = revisions;
  }

  /// The newest revision in the collection; null if there is none.
  public static @Nullable ConfigurationRevision newest(NavigableMap<String, String> documents) {
    Map.Entry<String, String> last = documents.lastEntry();
    return last == null
        ? null
        : Json.MAPPER.readValue(last.getValue(), ConfigurationRevision.class);
  }

  private static String id(long number) {
    return "%019d".formatted(number);
  }

  public boolean hasNewerThan(long number) {
    return revisions.ids().higher(id(number)) != null;
  }

  public NavigableSet<String> newestFirst() {
    return revisions.ids().descendingSet();
  }

  public @Nullable ConfigurationRevision get(String id) {
    return revisions.get(id);
  }

  public @Nullable ConfigurationRevision get(long number) {
    return revisions.get(id(number));
  }

  public @Nullable ConfigurationRevision newest() {
    NavigableSet<String> ids = newestFirst();
    return ids.isEmpty() ? null : revisions.get(ids.first());
  }

  /// Returns the configuration values that are currently set through the API.
  public Map<String, JsonNode> values() {
    ConfigurationRevision newest = newest();
    return newest == null ? Map.of() : values(newest);
  }

  public static Map<String, JsonNode> values(ConfigurationRevision revision) {
    Map<String, JsonNode> values = revision.values();
    return values == null ? Map.of() : values;
  }

  /// Truncates the list of changes that is stored in a revision. The list can be very long: a
  /// thousand new tenants have ten thousand settings.
  public static List<ConfigurationChange> shortened(List<ConfigurationChange> changes) {
    if (changes.size() <= CHANGES_MAX) {
      return changes;
    }
    List<ConfigurationChange> first = new ArrayList<>(changes.subList(0, CHANGES_MAX));
    String rest = "(" + (changes.size() - CHANGES_MAX) + " more settings)";
    first.add(new ConfigurationChange(rest, null, null, first.getLast().effect()));
    return first;
  }

  /// @param alongside document changes that are stored atomically with the revision
  /// @throws ApiException if another node has just added a revision with this number
  public void add(ConfigurationRevision revision, List<Command> alongside, DocumentStore store) {
    boolean isAdded;
    if (alongside.isEmpty()) {
      isAdded = revisions.create(id(revision.number()), revision);
    } else {
      List<Command> all = new ArrayList<>(alongside);
      all.add(creation(revision));
      isAdded = BrokerAnswers.found(store.submit(new Command.Together(all)));
    }
    if (!isAdded) {
      throw ApiException.conflict(
          "The configuration was changed on another node at the same moment; try again");
    }
    trim();
  }

  /// Returns the command that stores a new revision. The caller must submit the command and then
  /// call [#trim].
  public Command creation(ConfigurationRevision revision) {
    return revisions.creation(id(revision.number()), revision);
  }

  public void trim() {
    revisions.dropOldest(KEPT_MAX);
  }
}
