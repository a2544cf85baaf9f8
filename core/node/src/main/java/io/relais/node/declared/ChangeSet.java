package io.relais.node.declared;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.Difference;
import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.broker.access.Rule;
import io.relais.rest.BodyErrors;
import io.relais.rest.Caller;
import io.relais.runtime.WebService;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/// Collects the errors in a declaration (the files that `relais ctl apply` applies), its
/// differences from the stored state, and the commands that would apply it.
///
/// Owner: one request.
public final class ChangeSet {
  /// The mapper for the files of `relais ctl apply`, which use kebab case (`client-id`), as the
  /// configuration does.
  static final JsonMapper FILES =
      Json.MAPPER
          .rebuild()
          .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
          .changeDefaultPropertyInclusion(
              all -> all.withValueInclusion(JsonInclude.Include.NON_NULL))
          .build();

  private static final int DETAILS_MAX = 40;
  private static final Set<String> SECRETS = Set.of("password-hash", "hash", "secret");

  final List<FieldError> errors = new ArrayList<>();
  final List<Difference.Change> changes = new ArrayList<>();
  final List<String> restart = new ArrayList<>();
  final List<Supplier<Command>> commands = new ArrayList<>();
  final List<Consumer<Runnable>> aroundCommit = new ArrayList<>();
  final List<String> warnings = new ArrayList<>();
  final List<Runnable> finalChecks = new ArrayList<>();
  private final Map<String, @Nullable List<String>> changedUsers = new HashMap<>();
  private @Nullable List<Rule> changedRules;
  private final boolean allowsOrphans;
  private final Caller caller;
  private final String address;
  private String section = "";

  ChangeSet(Caller caller, String address, boolean allowsOrphans) {
    this.allowsOrphans = allowsOrphans;
    this.caller = caller;
    this.address = address;
  }

  public Caller caller() {
    return caller;
  }

  public String address() {
    return address;
  }

  /// Whether the caller accepts that users lose their tenant, which locks them out
  /// (`--allow-orphans`).
  public boolean allowsOrphans() {
    return allowsOrphans;
  }

  /// Defers a check of the current section of the applied files until the changes for all sections
  /// are known. The check runs only if no section has errors.
  public void afterAllSections(Runnable check) {
    String name = section;
    finalChecks.add(() -> inSection(name, check));
  }

  /// Maps each changed user to the user's new groups, or to null if the user is deleted. The
  /// `users` section fills this map.
  public Map<String, @Nullable List<String>> changedUsers() {
    return changedUsers;
  }

  /// Returns the new access rules, or null if they do not change.
  public @Nullable List<Rule> changedRules() {
    return changedRules;
  }

  public void changeRules(List<Rule> rules) {
    changedRules = rules;
  }

  public void warn(List<String> more) {
    warnings.addAll(more);
  }

  void inSection(String name, Runnable planning) {
    section = name;
    collect(name, planning);
  }

  /// Converts each entry to `type`, and passes it to `planning` with its name. Continues after an
  /// invalid entry, so that all errors are reported.
  public <T> void each(
      Map<String, JsonNode> entries, Class<T> type, BiConsumer<String, T> planning) {
    entries.forEach(
        (name, json) ->
            collect(join(section, name), () -> planning.accept(name, read(json, type))));
  }

  public static <T> T read(JsonNode json, Class<T> type) {
    if (json.isNull() || type != JsonNode.class) {
      requireValues(json, "");
    }
    try {
      return FILES.treeToValue(json, type);
    } catch (DatabindException e) {
      throw BodyErrors.of(e);
    }
  }

  /// Rejects null values, because an empty `username` or `scopes` field would mean all users or all
  /// scopes.
  private static void requireValues(JsonNode json, String field) {
    if (json.isNull()) {
      throw ApiException.invalid(field, "has no value; give it one, or leave it out");
    }
    json.forEachEntry(
        (name, inner) -> requireValues(inner, field.isEmpty() ? name : field + "." + name));
    for (int i = 0; json.isArray() && i < json.size(); i++) {
      requireValues(json.get(i), field + "[" + i + "]");
    }
  }

  private void collect(String place, Runnable planning) {
    try {
      planning.run();
    } catch (ApiException e) {
      List<FieldError> found = requireNonNullElse(e.problem().errors(), List.of());
      found.forEach(
          error -> errors.add(new FieldError(join(place, error.field()), error.message())));
      if (found.isEmpty()) {
        errors.add(new FieldError(place, String.valueOf(e.getMessage())));
      }
    }
  }

  private static String join(String outer, String inner) {
    return inner.isEmpty() || inner.startsWith("[") ? outer + inner : outer + "." + inner;
  }

  /// Records how an entry changes. A null `before` or `after` means that the entry does not exist
  /// at that point.
  ///
  /// @return whether the entry changes
  public boolean differs(String name, @Nullable Object before, @Nullable Object after) {
    if (Objects.equals(before, after)) {
      return false;
    }
    Map<String, String> old = lines(before);
    Map<String, String> next = lines(after);
    List<String> details =
        after == null
            ? only(old, next, "- ").filter(line -> line.startsWith("- name:")).toList()
            : Stream.concat(only(old, next, "- "), only(next, old, "+ ")).toList();
    note(
        before == null ? "add" : after == null ? "remove" : "change",
        name,
        details.isEmpty() && before != null && after != null
            ? List.of("+ order changed")
            : details);
    return true;
  }

  public void note(String action, String name, List<String> details) {
    List<String> shown = new ArrayList<>(details.subList(0, Math.min(DETAILS_MAX, details.size())));
    if (details.size() > DETAILS_MAX) {
      shown.add("+ and " + (details.size() - DETAILS_MAX) + " more lines");
    }
    changes.add(new Difference.Change(action, section, name, shown));
  }

  private static Stream<String> only(
      Map<String, String> in, Map<String, String> notIn, String sign) {
    return in.entrySet().stream()
        .filter(entry -> !notIn.containsKey(entry.getKey()))
        .map(entry -> sign + entry.getValue());
  }

  /// Flattens a value for a diff, with one line for each field and each list item. Each map key is
  /// the full text of a line, for comparison. The map value is the text to display, with secrets
  /// masked.
  private static Map<String, String> lines(@Nullable Object value) {
    Map<String, String> lines = new LinkedHashMap<>();
    JsonNode json = FILES.valueToTree(value);
    if (json.isArray()) {
      json.forEach(item -> lines.put(item.toString(), item.toString()));
    }
    json.forEachEntry(
        (name, field) -> {
          for (JsonNode element : field.isArray() ? field : List.of(field)) {
            lines.put(
                name + element,
                name
                    + ": "
                    + (SECRETS.contains(name) && !element.asString().isEmpty()
                        ? Declarable.KEPT
                        : element.isString() ? WebService.shown(element.stringValue()) : element));
          }
        });
    return lines;
  }

  /// @param command supplies the command. It is called only if the changes are applied
  public void add(Supplier<Command> command) {
    commands.add(command);
  }

  /// Adds commands that must take effect before all others.
  public void addFirst(List<Command> first) {
    commands.addAll(0, first.stream().<Supplier<Command>>map(command -> () -> command).toList());
  }

  /// @param wrapper receives the action that stores all changes, and must run it once
  public void around(Consumer<Runnable> wrapper) {
    aroundCommit.add(wrapper);
  }

  /// Whether another section of the applied files has recorded this change. Sections are processed
  /// in alphabetical order, so the result is valid only for a section that sorts before the current
  /// one.
  public boolean has(String action, String otherSection, String name) {
    return changes.stream()
        .anyMatch(
            change ->
                change.name().equals(name)
                    && change.section().equals(otherSection)
                    && change.action().equals(action));
  }

  public void needsRestart(List<String> keys) {
    restart.addAll(keys);
  }
}
