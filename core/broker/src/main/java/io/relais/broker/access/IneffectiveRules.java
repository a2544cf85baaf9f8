package io.relais.broker.access;

import static java.util.stream.Collectors.toSet;

import io.relais.protocol.TopicTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds access rules that are valid, but do not do what their author meant.
///
/// Limits: reports up to [#FOUND_MAX] rules.
public final class IneffectiveRules {
  private static final int FOUND_MAX = 20;
  private static final String PATTERN = "pattern ";
  private static final String RANGE = "range ";
  private static final Pattern FOREIGN_PLACEHOLDER = Pattern.compile("\\$\\{\\w+}");

  private final List<Rule> rules;

  /// The indexes of the rules that were checked, by [#conditions] and by filter. A list can have
  /// 10,000 rules, which is too many to compare each rule with all earlier ones.
  private final Map<Set<String>, TopicTree<List<Integer>>> earlier = new HashMap<>();

  private final Set<String> seen = new HashSet<>(); // the conditions in `earlier`

  private IneffectiveRules(List<Rule> rules) {
    this.rules = rules;
  }

  public static List<String> warnings(List<Rule> rules) {
    var search = new IneffectiveRules(rules);
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < rules.size() && warnings.size() < FOUND_MAX; i++) {
      String problem = search.check(i);
      if (problem != null) {
        warnings.add("Access rule " + (i + 1) + " of " + rules.size() + " " + problem);
      }
    }
    return warnings;
  }

  private @Nullable String check(int index) {
    Rule rule = rules.get(index);
    int first = firstCovering(rule);
    if (first < 0) {
      remember(index);
    } else if (rules.get(first).effect() != rule.effect()) {
      return "never applies, because rule %d covers it and the first match decides. Remove it, or move it above that rule"
          .formatted(first + 1);
    }
    return typoIn(rule);
  }

  private static @Nullable String typoIn(Rule rule) {
    Matcher placeholder =
        FOREIGN_PLACEHOLDER.matcher(
            rule.isConnectRule() ? String.valueOf(rule.clientId()) : rule.filter());
    if (placeholder.find()) {
      return "contains "
          + placeholder.group()
          + ", which Relais compares literally. Write %u for the user name, and %c for the client ID";
    }
    return Stream.<@Nullable String>of(
            rule.filter(), rule.username(), rule.clientId(), rule.certificateName(), rule.group())
        .flatMap(value -> Stream.ofNullable(OuterSpace.warning(value)))
        .map(warning -> "may be wrong: " + warning)
        .findFirst()
        .orElse(null);
  }

  /// @return the index of the first rule that decides all that `rule` could decide, or -1
  private int firstCovering(Rule rule) {
    // Each condition may be missing in an earlier rule, or may have a wider form there.
    List<Set<String>> keys = new ArrayList<>(List.of(Set.of()));
    for (String condition : conditions(rule)) {
      List<String> wider = withWiderForms(condition).filter(seen::contains).distinct().toList();
      for (Set<String> key : List.copyOf(keys)) {
        wider.forEach(
            form -> keys.add(Stream.concat(key.stream(), Stream.of(form)).collect(toSet())));
      }
    }
    List<Integer> candidates = new ArrayList<>();
    keys.stream()
        .flatMap(key -> Stream.ofNullable(earlier.get(key)))
        .forEach(tree -> tree.match(filterOf(rule), candidates::addAll));
    return candidates.stream()
        .sorted()
        .filter(index -> coversMessages(rules.get(index), rule))
        .findFirst()
        .orElse(-1);
  }

  private void remember(int index) {
    Rule rule = rules.get(index);
    TopicTree<List<Integer>> tree =
        earlier.computeIfAbsent(Set.copyOf(conditions(rule)), unused -> new TopicTree<>());
    List<Integer> indexes = Objects.requireNonNullElseGet(tree.get(filterOf(rule)), ArrayList::new);
    indexes.add(index);
    seen.addAll(conditions(rule));
    tree.put(filterOf(rule), indexes);
  }

  /// Returns the conditions on the client, each with a prefix for its kind.
  private static List<String> conditions(Rule rule) {
    AddressRange address = rule.address();
    String clientId = rule.isConnectRule() && "*".equals(rule.clientId()) ? null : rule.clientId();
    return Stream.of(
            condition("user ", rule.username()),
            condition(rule.isConnectRule() ? PATTERN : "client ", clientId),
            condition("certificate ", rule.certificateName()),
            condition("group ", rule.group()),
            condition(RANGE, address == null ? null : address.bitString() + "*"),
            condition("listener ", rule.listener()))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> condition(String kind, @Nullable String value) {
    return Optional.ofNullable(value).map(kind::concat);
  }

  /// A client ID pattern or a range is covered by each of its prefixes, followed by `*`.
  private static Stream<String> withWiderForms(String condition) {
    int length =
        condition.startsWith(PATTERN) || condition.startsWith(RANGE) ? condition.length() : 0;
    return Stream.concat(
        Stream.of(condition),
        IntStream.rangeClosed(1, length)
            .filter(end -> !condition.startsWith("%u", end - 1))
            .mapToObj(end -> condition.substring(0, end) + "*"));
  }

  private static String filterOf(Rule rule) {
    return rule.isConnectRule() ? "#" : rule.filter();
  }

  private static boolean coversMessages(Rule wide, Rule narrow) {
    return (wide.action() == narrow.action()
            || (wide.action() == Rule.Action.ALL && !narrow.isConnectRule()))
        && wide.qosMax() >= narrow.qosMax()
        && (wide.retain() == null || wide.retain().equals(narrow.retain()))
        && FilterPattern.of(filterOf(wide)).coversFilter(filterOf(narrow));
  }
}
