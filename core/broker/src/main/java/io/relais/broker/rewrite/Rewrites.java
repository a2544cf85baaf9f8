package io.relais.broker.rewrite;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.relais.broker.access.Client;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Mount;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules that rewrite topics. The first matching rule applies. Immutable.
///
/// The regular expressions (RE2) run in linear time, whatever they contain. If a rule matches a
/// topic but cannot rewrite it, the topic is refused, so that nobody can bypass a rule with an
/// unusual name.
///
/// Limits: [RewriteRule#RULES_MAX] rules, and topics of [#LENGTH_MAX] characters.
public final class Rewrites {
  public static final Rewrites NONE = new Rewrites(List.of());
  static final int LENGTH_MAX = 1_024;

  private record Compiled(RewriteRule rule, Pattern regex, List<RewriteRule.Part> parts) {}

  /// The result for a topic or filter.
  public sealed interface Outcome {
    /// No rule matches.
    record Same() implements Outcome {}

    /// The topic was rewritten.
    ///
    /// @param rule the number of the rewrite rule, starting at 1, or 0 if no rule matched and only
    ///   the tenant's mount point (topic prefix) was added
    record Other(String topic, int rule) implements Outcome {}

    record Refused(String why, int rule) implements Outcome {}
  }

  private final List<RewriteRule> rules;
  private final List<Compiled> compiled;

  /// @throws IllegalArgumentException if there are too many rules
  public Rewrites(List<RewriteRule> rules) {
    if (rules.size() > RewriteRule.RULES_MAX) {
      throw new IllegalArgumentException(
          "%d rules, more than %d".formatted(rules.size(), RewriteRule.RULES_MAX));
    }
    this.rules = List.copyOf(rules);
    this.compiled =
        rules.stream()
            // `.` must also match line breaks. Otherwise, a topic with a line break could bypass a
            // rule.
            .map(
                rule ->
                    new Compiled(rule, Regexes.compile(rule.regex(), Pattern.DOTALL), rule.parts()))
            .toList();
  }

  public List<RewriteRule> rules() {
    return rules;
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  /// Rewrites the topic of a message. For a delayed message, the rules apply to the topic that
  /// follows `$delayed/` and the delay.
  public Outcome ofTopic(String topic, Client client) {
    String inner = DelayedTopic.inner(topic);
    if (client.mount() != null && inner.equals(topic) && topic.startsWith(DelayedTopic.PREFIX)) {
      return new Outcome.Refused("expected " + DelayedTopic.SHAPE, 0);
    }
    Outcome outcome = mounted(inner, client, RewriteRule.Action.PUBLISH);
    if (!(outcome instanceof Outcome.Other(String other, int rule))) {
      return outcome;
    }
    String prefix = topic.substring(0, topic.length() - inner.length());
    String problem = Topics.problemWithName(other.isEmpty() ? other : prefix + other);
    if (problem != null) {
      return new Outcome.Refused(
          "%s produces an invalid topic: %s".formatted(cause(rule), problem), rule);
    }
    return new Outcome.Other(prefix + other, rule);
  }

  /// Rewrites the filter of a subscription. For a shared or exclusive subscription, the rules apply
  /// to the filter that follows the prefix, such as `a/#` in `$share/group/a/#`.
  public Outcome ofFilter(SubscriptionFilter filter, Client client) {
    Outcome outcome = mounted(filter.filter(), client, RewriteRule.Action.SUBSCRIBE);
    if (!(outcome instanceof Outcome.Other(String other, int rule))) {
      return outcome;
    }
    String problem = Topics.problemWithFilter(other);
    return problem == null
        ? outcome
        : new Outcome.Refused(
            "%s produces an invalid filter: %s".formatted(cause(rule), problem), rule);
  }

  /// Returns a copy of a subscription filter in which `inner` replaces the topic filter. A prefix
  /// such as `$share/group/` or `$exclusive/` is kept.
  public static SubscriptionFilter with(SubscriptionFilter filter, String inner) {
    return new SubscriptionFilter(filter.kind(), filter.group(), inner);
  }

  /// Applies the rewrite rules, and then adds the mount point (topic prefix) of the client's
  /// tenant. Because the prefix is added last, no rule can produce a topic outside the tenant.
  private Outcome mounted(String clientTopic, Client client, RewriteRule.Action action) {
    Mount mount = client.mount();
    Outcome outcome = of(clientTopic, client, action);
    if (mount == null || clientTopic.isEmpty()) {
      return outcome;
    }
    return switch (outcome) {
      case Outcome.Same() -> new Outcome.Other(mount.mounted(clientTopic), 0);
      case Outcome.Other(String other, int rule) ->
          other.isEmpty() ? outcome : new Outcome.Other(mount.mounted(other), rule);
      case Outcome.Refused refused -> refused;
    };
  }

  /// Names the cause of a rewrite, for an error message.
  ///
  /// @param rule the rule number from an [Outcome], where 0 means that only the tenant's topic
  ///   prefix was added
  private static String cause(int rule) {
    return rule == 0 ? "the mount point" : "rule " + rule;
  }

  private Outcome of(String topic, Client client, RewriteRule.Action action) {
    for (int i = 0; i < compiled.size(); i++) {
      Compiled candidate = compiled.get(i);
      RewriteRule.Action ruleAction = candidate.rule.action();
      if (ruleAction != RewriteRule.Action.ALL && ruleAction != action
          || !Topics.matches(candidate.rule.source(), topic)) {
        continue;
      }
      int number = i + 1;
      if (topic.length() > LENGTH_MAX) {
        return new Outcome.Refused(
            "rule %d matches, but the topic has more than %d characters"
                .formatted(number, LENGTH_MAX),
            number);
      }
      Matcher found = candidate.regex.matcher(topic);
      if (found.find()) {
        return rewrite(candidate, number, found, client);
      }
    }
    return new Outcome.Same();
  }

  private static Outcome rewrite(Compiled compiledRule, int number, Matcher found, Client client) {
    var rewritten = new StringBuilder();
    for (RewriteRule.Part part : compiledRule.parts) {
      String text =
          switch (part) {
            case RewriteRule.Part.Text(String literal) -> literal;
            case RewriteRule.Part.Group(int group) -> group(found, group);
            case RewriteRule.Part.Username() -> asLevel(client.username());
            case RewriteRule.Part.ClientId() -> asLevel(client.ownId());
          };
      if (text == null) {
        return new Outcome.Refused(
            "rule %d inserts the user name or client ID, but this client has none that is valid in a topic"
                .formatted(number),
            number);
      }
      rewritten.append(text);
    }
    if (rewritten.indexOf("$") == 0) {
      return new Outcome.Refused(
          "rule %d produces a topic that begins with $".formatted(number), number);
    }
    return new Outcome.Other(rewritten.toString(), number);
  }

  private static String group(Matcher found, int group) {
    String text = found.group(group);
    return text == null ? "" : text;
  }

  /// @return the name, or null if it is not valid as a single topic level
  private static @Nullable String asLevel(@Nullable String name) {
    boolean fits =
        name != null
            && !name.isEmpty()
            && name.chars().noneMatch(c -> c == '/' || c == '+' || c == '#' || c == 0);
    return fits ? name : null;
  }
}
