package io.relais.broker.access;

import io.relais.protocol.TopicTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static final Pattern FOREIGN_PLACEHOLDER = Pattern.compile("\\$\\{\\w+}");

  private final List<Rule> rules;

  /// The indexes of the rules that were checked, by [#conditions] and by filter. A list can have
  /// 10,000 rules, which is too many to compare each rule with all earlier ones.
  private final Map<Set<String>, TopicTree<List<Integer>>> earlier = new HashMap<>();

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
    Matcher placeholder = FOREIGN_PLACEHOLDER.matcher(rule.filter());
    if (placeholder.find()) {
      return "contains "
          + placeholder.group()
          + ", which Relais compares literally. Write %u for the user name, and %c for the client ID";
    }
    return Stream.<@Nullable String>of(
            rule.filter(), rule.username(), rule.clientId(), rule.certificateName())
        .flatMap(value -> Stream.ofNullable(OuterSpace.warning(value)))
        .map(warning -> "may be wrong: " + warning)
        .findFirst()
        .orElse(null);
  }

  /// @return the index of the first rule that decides all that `rule` could decide, or -1
  private int firstCovering(Rule rule) {
    List<String> conditions = conditions(rule);
    List<Integer> candidates = new ArrayList<>();
    for (int subset = 0; subset < 1 << conditions.size(); subset++) {
      Set<String> key = new HashSet<>();
      for (int i = 0; i < conditions.size(); i++) {
        if ((subset >> i & 1) == 1) {
          key.add(conditions.get(i));
        }
      }
      TopicTree<List<Integer>> tree = earlier.get(key);
      if (tree != null) {
        tree.match(filterOf(rule), candidates::addAll);
      }
    }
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
    tree.put(filterOf(rule), indexes);
  }

  /// Returns the conditions on the client, each with a prefix for its kind.
  private static List<String> conditions(Rule rule) {
    List<@Nullable Object> values =
        Arrays.asList(
            rule.username(),
            rule.clientId(),
            rule.certificateName(),
            rule.group(),
            rule.address(),
            rule.listener());
    return IntStream.range(0, values.size())
        .filter(kind -> values.get(kind) != null)
        .mapToObj(kind -> kind + ":" + values.get(kind))
        .toList();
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
