package io.relais.features.telemetry.proposal;

import io.relais.telemetry.rule.Arrival;
import io.relais.telemetry.rule.Format;
import io.relais.telemetry.rule.Layout;
import io.relais.telemetry.rule.Libraries;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.rule.Trees;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Proposes a rule that stores some messages right. The same words mean other things in other
/// payloads, so this is a guess, for a person to check in the preview.
///
/// Owner: one proposal.
public final class RuleProposal {
  private static final int ARRAY_VALUES_MAX = 32;
  private static final int ARRAYS_MAX = 20;
  private static final int TAGS_MAX = 4;
  private static final List<String> NAME_FIELDS =
      List.of(
          "name",
          "n",
          "tag",
          "tagname",
          "tag_name",
          "key",
          "metric",
          "variable",
          "value_type",
          "parameter",
          "point",
          "type",
          "sensor",
          "label",
          "id",
          "tagid",
          "nodeid");
  private static final List<String> VALUE_FIELDS = List.of("value", "v", "val");

  /// These name a device, even if only one was seen.
  private static final Pattern DEVICE =
      Pattern.compile("(?i)(device|dev|sensor|node|station|meter)[_-]?(id|eui|name)");

  /// These name one if they differ between the readings of a topic.
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?i)(device\\.|tags\\.)?(id|idx|model|channel|device|sensor|node|station|meter|mac|serial|sn|addr|address|slave|register|name|host|room|location|zone|phase)");

  private static final List<List<String>> KNOWN_TAGS =
      List.of(List.of("model", "id", "channel"), List.of("model", "id"), List.of("idx"));

  private final List<Sample> samples;
  private final @Nullable ZoneId local;
  private final List<Part> whole;

  private RuleProposal(List<Sample> samples, @Nullable ZoneId local) {
    this.samples = samples;
    this.local = local;
    whole = samples.stream().map(one -> Part.of(one, one.payload().tree())).toList();
  }

  /// @param messages the rule is for the first one, and for others like it
  /// @param local the zone of whoever asks
  /// @param taken the names of other rules, in lower case
  /// @throws IllegalArgumentException if no filter can match the first topic
  public static Rule of(
      List<Arrival> messages,
      @Nullable ZoneId local,
      Collection<String> taken,
      Libraries libraries) {
    List<Sample> all = messages.stream().map(one -> Sample.of(one, libraries)).toList();
    String filter = new FilterProposal(all).filter();
    var parsed = new NamedFilter(filter);
    List<Sample> matching = all.stream().filter(one -> parsed.matches(one.topic())).toList();
    Format format = format(matching);
    List<Sample> read =
        matching.stream()
            .map(one -> one.format() == format ? one : Sample.as(format, one.arrival(), libraries))
            .toList();
    var proposal =
        new RuleProposal(
            read.stream()
                .filter(
                    one ->
                        Trees.isContainer(one.payload().tree()) && one.payload().readings() == null)
                .toList(),
            local);
    Rule untyped = proposal.rule(FilterProposal.ruleName(filter, taken), filter, format);
    return rule(
        untyped.name(),
        filter,
        untyped.timeField(),
        untyped.layout(),
        TypeProposal.of(untyped, read, libraries));
  }

  /// The first one that needs a key, unless that would spoil the values of other messages.
  private static Format format(List<Sample> samples) {
    Format needed =
        samples.stream()
            .map(Sample::format)
            .filter(one -> one != Format.AUTO)
            .findFirst()
            .orElse(Format.AUTO);
    long spoiled =
        samples.stream()
            .filter(
                one ->
                    one.format() != needed
                        && one.payload().tree() != null
                        && !(one.payload().tree() instanceof String)
                        && !(needed == Format.NESTED_JSON && one.payload().format() == Format.JSON))
            .count();
    return spoiled == 0 || (samples.getFirst().format() == needed && 2 * spoiled < samples.size())
        ? needed
        : Format.AUTO;
  }

  private static Rule rule(
      String name,
      String filter,
      @Nullable String timeField,
      Layout layout,
      List<Rule.Mapping> fields) {
    return new Rule(
        name,
        filter,
        List.of(Rule.HISTORY),
        null,
        fields,
        !fields.isEmpty(),
        timeField,
        null,
        List.of(),
        layout,
        null,
        null,
        null,
        List.of(),
        null);
  }

  private Rule rule(String name, String filter, Format format) {
    String array =
        arrays().stream()
            .filter(path -> !isOfGateways(path) && areReadings(elements(path)))
            .findFirst()
            .orElse(null);
    List<Part> parts = array == null ? whole : elements(array);
    String inner = array == null || array.isEmpty() ? null : array;
    TimeProposal time = TimeProposal.of(parts, local, array != null);
    if (time == null && inner != null) {
      time = TimeProposal.of(whole, local, false);
    }
    String nameField = nameField(parts, array != null);
    boolean hasOneValue =
        nameField != null
            || (filter.contains("{field}") && Part.usualPaths(parts).equals(List.of("value")));
    List<String> tags =
        Stream.concat(tags(parts), inner == null ? Stream.empty() : tags(whole))
            .filter(path -> !path.equals(nameField))
            .distinct()
            .limit(TAGS_MAX)
            .toList();
    List<String> ignored =
        filter.startsWith("homie/")
            ? List.of("$name", "$type", "$properties")
            : arrays().stream()
                .filter(path -> !path.isEmpty() && !path.equals(array) && isBulk(path))
                .toList();
    var layout =
        new Layout(
            format,
            null,
            null,
            inner,
            nameField,
            hasOneValue ? first(VALUE_FIELDS, Part.usualPaths(parts)) : null,
            tags,
            ignored,
            time == null ? null : time.zone(),
            null);
    return rule(name, filter, time == null ? null : time.field(), layout, List.of());
  }

  /// Their paths. That of the payload itself is empty.
  private List<String> arrays() {
    Set<String> paths = new LinkedHashSet<>();
    for (Sample one : samples) {
      if (one.payload().tree() instanceof List) {
        paths.add("");
      } else {
        Part.members(
            one.payload().tree(),
            (path, value) -> {
              if (value instanceof List) {
                paths.add(path);
              }
            });
      }
    }
    return paths.stream().limit(ARRAYS_MAX).toList();
  }

  private static List<?> array(Sample sample, String path) {
    Object tree = sample.payload().tree();
    return (path.isEmpty() ? tree : Trees.at(tree, path)) instanceof List<?> list
        ? list
        : List.of();
  }

  private List<Part> elements(String path) {
    return samples.stream()
        .flatMap(
            one ->
                array(one, path).stream()
                    .filter(Trees::isContainer)
                    .map(element -> Part.of(one, element)))
        .toList();
  }

  private boolean areReadings(List<Part> elements) {
    return TimeProposal.of(elements, local, true) != null
        || nameField(elements, true) != null
        || tags(elements).findAny().isPresent();
  }

  /// LoRaWAN servers list the gateways that have heard a message, in any order.
  private static boolean isOfGateways(String path) {
    return path.matches("(.*\\.)?(rx_metadata|rxInfo|gateways|hotspots)");
  }

  private boolean isBulk(String path) {
    return path.endsWith("rx_metadata")
        || samples.stream()
            .anyMatch(
                one ->
                    isOfGateways(path)
                        ? array(one, path).size() > 1
                        : count(array(one, path)) > ARRAY_VALUES_MAX);
  }

  private static int count(@Nullable Object tree) {
    return Trees.isContainer(tree)
        ? Trees.members(tree).values().stream().mapToInt(RuleProposal::count).sum()
        : 1;
  }

  /// As in `[{"name": "temp", "value": 21}]`. Too many names make a tag instead.
  private static @Nullable String nameField(List<Part> parts, boolean areElements) {
    List<String> paths = Part.usualPaths(parts);
    return first(VALUE_FIELDS, paths) == null
        ? null
        : first(
            NAME_FIELDS,
            paths.stream()
                .filter(
                    path ->
                        isNaming(path)
                            && parts.stream()
                                .allMatch(one -> one.values().get(path) instanceof String))
                .filter(
                    path ->
                        parts.stream().map(one -> one.text(path)).distinct().count()
                            <= Rule.FIELDS_MAX / 2)
                .filter(
                    path ->
                        varies(parts, path)
                            || (areElements
                                && parts.size()
                                    == parts.stream()
                                        .map(one -> one.sample().arrival())
                                        .distinct()
                                        .count()))
                .filter(
                    path ->
                        areElements
                            || !SOURCE.matcher(path).matches()
                            || path.matches("name|sensor"))
                .toList());
  }

  private static boolean isNaming(String path) {
    return NAME_FIELDS.contains(path.toLowerCase(Locale.ROOT));
  }

  private static @Nullable String first(List<String> words, List<String> paths) {
    return words.stream()
        .flatMap(word -> paths.stream().filter(word::equalsIgnoreCase))
        .findFirst()
        .orElse(null);
  }

  private static Stream<String> tags(List<Part> parts) {
    List<String> paths = Part.usualPaths(parts);
    for (List<String> known : KNOWN_TAGS) {
      if (paths.containsAll(known) && !isCounter(parts, known.getLast())) {
        return known.stream();
      }
    }
    boolean hasValue = first(VALUE_FIELDS, paths) != null;
    return paths.stream()
        .filter(
            path ->
                DEVICE.matcher(path).matches()
                    ? parts.stream()
                        .anyMatch(one -> !one.sample().levels().contains(one.text(path)))
                    : (SOURCE.matcher(path).matches() || (hasValue && isNaming(path)))
                        && varies(parts, path)
                        && !isCounter(parts, path)
                        && parts.stream()
                            .noneMatch(
                                one ->
                                    one.values().get(path) instanceof Number
                                        && one.text(path).contains(".")));
  }

  private static boolean varies(List<Part> parts, String path) {
    Map<String, String> byTopic = new HashMap<>();
    return parts.stream()
        .filter(one -> one.values().containsKey(path))
        .anyMatch(
            one ->
                !byTopic
                    .computeIfAbsent(one.sample().topic(), _ -> one.text(path))
                    .equals(one.text(path)));
  }

  /// The ID of a message would make a series for each one.
  private static boolean isCounter(List<Part> parts, String path) {
    List<String> ids = parts.stream().map(one -> one.text(path)).distinct().toList();
    if (!path.matches("(?i)id|sn|n|serial")
        || ids.size() < parts.size()
        || parts.stream().map(one -> one.sample().arrival()).distinct().count() < parts.size()) {
      return false;
    }
    LongSummaryStatistics numbers =
        ids.stream()
            .filter(id -> id.matches("\\d{1,18}"))
            .mapToLong(Long::parseLong)
            .summaryStatistics();
    return ids.stream().allMatch(id -> id.length() >= 32)
        || (numbers.getCount() >= 4 && numbers.getMax() - numbers.getMin() < ids.size());
  }
}
