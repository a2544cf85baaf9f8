package io.relais.features.discovery;

import io.relais.broker.control.DocumentStore;
import io.relais.cluster.Store;
import io.relais.features.telemetry.rule.DeviceRuleEditor;
import io.relais.protocol.Topics;
import io.relais.rest.Call;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends the values of devices to sinks, tagged with the name and the room of each device.
///
/// Owner: any thread; calls may block.
record DeviceDestinations(
    DocumentStore store, Discovery discovery, DeviceChoices choices, DeviceRuleEditor editor) {

  /// @param field the name of the list in the request
  void check(String field, List<String> sinks) {
    Set<String> usable = editor.sinks();
    for (String sink : sinks) {
      if (sink == null || !usable.contains(sink)) {
        throw ApiException.invalid(
            field,
            "has '%s', which is not a sink or needs named topic levels; %s"
                .formatted(
                    sink,
                    usable.isEmpty()
                        ? "add a sink first"
                        : "choose from: " + String.join(", ", usable)));
      }
    }
    if (!sinks.isEmpty() && !store.hasFormat(ClusterFormats.FIFTH)) {
      throw ApiException.invalid(field, "cannot be set: " + Store.NOT_FINALIZED);
    }
  }

  /// The sinks that a user has chosen for automatically created data rules, omitting sinks that no
  /// longer exist.
  List<String> chosen() {
    return choices.sinks().stream().filter(editor.sinks()::contains).toList();
  }

  /// Applies a new selection of sinks to the data rules of all devices that are recorded
  /// automatically. A rule keeps any sinks that were added to it individually.
  void choose(@Nullable Call call, List<String> sinks) {
    List<String> before = choices.sinks();
    List<String> deselected = before.stream().filter(sink -> !sinks.contains(sink)).toList();
    DeviceRules rules = choices.rules();
    change(call, rules, recorded(rules), sinks, deselected);
    if (!before.equals(sinks)) {
      choices.setSinks(sinks);
    }
  }

  /// Returns the data rules that the selection of sinks applies to: those created automatically,
  /// and any other rule of a single device whose topics match the filters in
  /// [DeviceChoices#recorded].
  private List<Rule> recorded(DeviceRules rules) {
    List<String> filters = choices.recorded();
    return rules.all.stream()
        .filter(rule -> rules.exclusiveOwner(rule) != null)
        .filter(rule -> choices.isAutomatic(rule.name()) || isCovered(rule, filters))
        .toList();
  }

  private static boolean isCovered(Rule rule, List<String> filters) {
    return NamedFilter.of(rule).topicFilters().stream()
        .allMatch(topic -> filters.stream().anyMatch(filter -> Topics.covers(filter, topic)));
  }

  /// Adds sinks to the data rules of one device.
  void add(@Nullable Call call, DeviceAnnouncement device, List<String> sinks) {
    DeviceRules rules = choices.rules();
    List<Rule> deviceRules = rules.exclusive(device.id());
    if (deviceRules.isEmpty()) {
      throw ApiException.conflict(
          "%s has no data rule of its own. If a shared rule records it, add the sink to that rule"
              .formatted(choices.name(device)));
    }
    for (Rule rule : deviceRules) {
      if (editor.isDeclared(rule.name()) && !rule.to().containsAll(sinks)) {
        throw ApiException.conflict(declaredProblem(rule));
      }
    }
    change(call, rules, deviceRules, sinks, List.of());
  }

  private void change(
      @Nullable Call call,
      DeviceRules rules,
      List<Rule> changed,
      List<String> added,
      List<String> removed) {
    Map<Rule, List<String>> destinations = new HashMap<>();
    Map<String, Map<String, String>> newTags = new HashMap<>();
    for (Rule rule : changed) {
      List<String> to =
          Stream.concat(rule.to().stream().filter(sink -> !removed.contains(sink)), added.stream())
              .distinct()
              .toList();
      if (!to.isEmpty() && !to.equals(rule.to()) && !editor.isDeclared(rule.name())) {
        destinations.put(rule, to);
        // Add the device and room tags only if the data rule has had no sinks so far. In a sink
        // that already has data, new tags would start new time series.
        if (rule.to().equals(List.of(Rule.HISTORY))) {
          DeviceAnnouncement device = ownerOf(rule.name(), rules);
          newTags.put(rule.name(), device == null ? Map.of() : tags(device));
        }
      }
    }
    editor.setSinkTags(newTags);
    editor.setDestinations(call, destinations);
  }

  /// Returns an error message if a selected sink cannot be added to a device's data rule because
  /// the rule is declared in a file. Returns null otherwise.
  @Nullable String problem() {
    List<String> sinks = chosen();
    return sinks.isEmpty()
        ? null
        : recorded(choices.rules()).stream()
            .filter(rule -> !rule.to().containsAll(sinks) && editor.isDeclared(rule.name()))
            .findFirst()
            .map(DeviceDestinations::declaredProblem)
            .orElse(null);
  }

  private static String declaredProblem(Rule rule) {
    return "The data rule '%s' is declared in a file, so add the sinks there"
        .formatted(rule.name());
  }

  /// Updates the device and room tags that data rules send to sinks, so that the tags match each
  /// device's current name and room.
  void updateTags() {
    DeviceRules rules = choices.rules();
    Map<String, Map<String, String>> outdated = new HashMap<>();
    editor
        .sinkTags()
        .forEach(
            (rule, stored) -> {
              DeviceAnnouncement device = ownerOf(rule, rules);
              if (device != null && !stored.equals(tags(device))) {
                outdated.put(rule, tags(device));
              }
            });
    editor.setSinkTags(outdated);
  }

  private @Nullable DeviceAnnouncement ownerOf(String rule, DeviceRules rules) {
    String deviceId = rules.owner(rule);
    return deviceId == null ? null : discovery.inventory().devices().get(deviceId);
  }

  Map<String, String> tags(DeviceAnnouncement device) {
    String name = choices.name(device);
    String room = choices.room(device);
    return room.isEmpty() ? Map.of("device", name) : Map.of("device", name, "room", room);
  }
}
