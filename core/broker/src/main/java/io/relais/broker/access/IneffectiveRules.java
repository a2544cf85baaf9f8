package io.relais.broker.access;

import io.relais.protocol.TopicTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds access rules that are valid, but do not do what their author meant.
///
/// Limits: reports up to [#FOUND_MAX] rules.
public final class IneffectiveRules {
  private static final int FOUND_MAX = 20;
  private static final Pattern FOREIGN_PLACEHOLDER = Pattern.compile("\\$\\{\\w+}");

  private final List<Rule> rules;
  // The indexes of the rules that were checked, by their first name and by filter. Lists of 10,000
  // rules
  // are allowed, so a rule cannot be compared with all earlier ones.
  private final Map<String, TopicTree<List<Integer>>> earlier = new HashMap<>();

  private IneffectiveRules(List<Rule> rules) {
    this.rules = rules;
  }

  public static List<String> warnings(List<Rule> rules) {
    var search = new IneffectiveRules(rules);
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < rules.size() && warnings.size() < FOUND_MAX; i++) {
      String problem = search.problemWith(rules.get(i));
      if (problem != null) {
        warnings.add("Access rule " + (i + 1) + " of " + rules.size() + " " + problem);
      }
      search.remember(i);
    }
    return warnings;
  }

  private @Nullable String problemWith(Rule rule) {
    for (String value : Stream.concat(Stream.of(rule.filter()), names(rule)).toList()) {
      Matcher placeholder = FOREIGN_PLACEHOLDER.matcher(value);
      if (placeholder.find()) {
        return "contains "
            + placeholder.group()
            + ", which Relais compares literally. Write %u for the user name, and %c for the client ID";
      }
      if (!value.equals(value.strip())) {
        return "has a space at the start or end of '" + value + "', which must match too";
      }
    }
    int first = firstCovering(rule);
    return first < 0 || rules.get(first).effect() == rule.effect()
        ? null
        : "never applies, because rule %d covers it and the first match decides. Move it above that rule"
            .formatted(first + 1);
  }

  /// @return the index of the first rule that decides all that `rule` could decide, or -1
  private int firstCovering(Rule rule) {
    List<Integer> candidates = new ArrayList<>();
    Stream.concat(Stream.of(""), names(rule))
        .distinct()
        .map(earlier::get)
        .filter(Objects::nonNull)
        .forEach(tree -> tree.match(filterOf(rule), candidates::addAll));
    return candidates.stream()
        .sorted()
        .filter(index -> covers(rules.get(index), rule))
        .findFirst()
        .orElse(-1);
  }

  private void remember(int index) {
    Rule rule = rules.get(index);
    TopicTree<List<Integer>> tree =
        earlier.computeIfAbsent(names(rule).findFirst().orElse(""), unused -> new TopicTree<>());
    List<Integer> indexes = Objects.requireNonNullElseGet(tree.get(filterOf(rule)), ArrayList::new);
    indexes.add(index);
    tree.put(filterOf(rule), indexes);
  }

  private static Stream<String> names(Rule rule) {
    return Arrays.asList(rule.username(), rule.clientId(), rule.certificateName(), rule.group())
        .stream()
        .flatMap(Stream::ofNullable);
  }

  private static String filterOf(Rule rule) {
    return rule.isConnectRule() ? "#" : rule.filter();
  }

  private static boolean covers(Rule wide, Rule narrow) {
    return (wide.action() == narrow.action()
            || (wide.action() == Rule.Action.ALL && !narrow.isConnectRule()))
        && wide.qosMax() >= narrow.qosMax()
        && covers(wide.retain(), narrow.retain())
        && covers(wide.username(), narrow.username())
        && covers(wide.clientId(), narrow.clientId())
        && covers(wide.certificateName(), narrow.certificateName())
        && covers(wide.group(), narrow.group())
        && covers(Objects.toString(wide.address(), null), Objects.toString(narrow.address(), null))
        && covers(wide.listener(), narrow.listener())
        && FilterPattern.of(filterOf(wide)).coversFilter(filterOf(narrow));
  }

  private static boolean covers(@Nullable Object wide, @Nullable Object narrow) {
    return wide == null || wide.equals(narrow);
  }
}
