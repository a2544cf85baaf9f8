package io.relais.node.declared;

import io.relais.api.Difference;
import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentStore;
import io.relais.cluster.Store;
import io.relais.rest.BearerTokens;
import io.relais.rest.Caller;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.CommandCodec;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Compares a declaration (the files that `relais ctl apply` applies) with the stored state, and
/// applies the difference as one command. It records the names of the declared entries, because it
/// only ever removes entries that were previously declared.
///
/// Owner: any thread that may block. If two declarations are applied concurrently, the store
/// refuses one.
public final class Declarations {
  private static final String COLLECTION = "declared";
  private static final String VERSION = "version";

  private static final int COMMAND_BYTES_MAX = 8 << 20; // the most that an external log accepts

  private final DocumentStore store;
  private final Map<String, Declarable> sections = new TreeMap<>();

  public Declarations(DocumentStore store, List<Declarable> sections) {
    this.store = store;
    sections.forEach(section -> this.sections.put(section.section(), section));
  }

  public static boolean isDeclared(DocumentStore store, String section, String name) {
    return store.texts(COLLECTION).containsKey(section + "/" + name);
  }

  public JsonNode export() {
    ObjectNode all = Json.MAPPER.createObjectNode();
    sections.forEach(
        (name, section) -> all.set(name, ChangeSet.FILES.valueToTree(section.export())));
    // Omit empty sections from the export. The exception is a list of access rules that was
    // explicitly set to empty with `relais ctl apply`, which the export must still contain.
    return all.remove(
        sections.keySet().stream()
            .filter(name -> all.get(name).isEmpty() && !isDeclared(store, name, ""))
            .toList());
  }

  /// The validated changes of one `relais ctl apply` request, which are not applied yet.
  public record Plan(Difference difference, Runnable apply) {}

  /// @throws ApiException with all errors
  public Plan plan(ObjectNode declared, Caller caller, String address, boolean allowsOrphans) {
    if (!store.hasFormat(ClusterFormats.FOURTH)) {
      throw ApiException.conflict("Nothing can be declared: " + Store.NOT_FINALIZED);
    }
    String version = store.texts(COLLECTION).get(VERSION);
    var changes = new ChangeSet(caller, address, allowsOrphans);
    for (String name : declared.propertyNames()) {
      if (!sections.containsKey(name)) {
        changes.errors.add(
            new FieldError(
                name,
                "is not a known section; use "
                    + String.join(", ", sections.keySet())
                    + ". Settings from relais.yaml go under configuration"));
      }
    }
    Set<String> fresh = new HashSet<>();
    sections.forEach(
        (name, section) ->
            changes.inSection(name, () -> plan(section, declared.get(name), changes, fresh)));
    if (changes.errors.isEmpty()) {
      changes.finalChecks.forEach(Runnable::run);
    }
    if (!changes.errors.isEmpty()) {
      throw ApiException.invalid(changes.errors);
    }
    changes.changes.forEach(change -> fresh.remove(change.section() + "/" + change.name()));
    // `fresh` holds the entries that appear in the applied files for the first time, but already
    // exist with the same content. Leave out list items such as `webhooks[office]`, because their
    // changes are recorded only for the list as a whole.
    fresh.removeIf(id -> id.endsWith("]"));
    var difference =
        new Difference(
            changes.changes,
            fresh.size(),
            changes.restart,
            BearerTokens.hash(version + changes.changes),
            changes.warnings);
    return new Plan(difference, () -> apply(changes, version));
  }

  private void plan(
      Declarable section, @Nullable JsonNode given, ChangeSet changes, Set<String> fresh) {
    Map<String, JsonNode> declared = given == null ? Map.of() : section.entries(given);
    String prefix = section.section() + "/";
    Set<String> removed = new TreeSet<>();
    store.texts(COLLECTION).tailMap(prefix).keySet().stream()
        .takeWhile(id -> id.startsWith(prefix))
        .forEach(id -> removed.add(id.substring(prefix.length())));
    for (String name : declared.keySet()) {
      if (!removed.remove(name)) {
        fresh.add(prefix + name);
        changes.add(() -> new Command.PutDocument(COLLECTION, prefix + name, false, "true"));
      }
    }
    removed.forEach(name -> changes.add(() -> new Command.DropDocument(COLLECTION, prefix + name)));
    section.plan(declared, removed, changes);
  }

  private void apply(ChangeSet changes, @Nullable String version) {
    if (changes.commands.isEmpty()) {
      return;
    }
    List<Command> all = new ArrayList<>();
    all.add(
        version == null
            ? new Command.PutDocument(COLLECTION, VERSION, true, "1")
            : new Command.ReplaceDocument(
                COLLECTION, VERSION, version, Long.toString(Long.parseLong(version) + 1)));
    changes.commands.forEach(command -> all.add(command.get()));
    var together = new Command.Together(all);
    var encoded = new ByteWriter(1_024);
    CommandCodec.write(encoded, together);
    if (encoded.length() > COMMAND_BYTES_MAX) {
      throw ApiException.conflict(
          "Nothing was changed, because the changes exceed 8 MiB; apply them in steps");
    }
    Runnable commit =
        () -> {
          if (!BrokerAnswers.found(store.submit(together))) {
            throw ApiException.conflict(
                "Nothing was changed, because somebody else made a change at the same moment; try again");
          }
        };
    for (Consumer<Runnable> wrapper : changes.aroundCommit) {
      Runnable inner = commit;
      commit = () -> wrapper.accept(inner);
    }
    commit.run();
  }
}
