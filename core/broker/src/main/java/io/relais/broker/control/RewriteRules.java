package io.relais.broker.control;

import io.relais.api.Json;
import io.relais.api.RewriteRule;
import io.relais.broker.administration.Administration;
import io.relais.broker.rewrite.Rewrites;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The current rules for rewriting topics. They come from the configuration if it contains any,
/// otherwise from the API.
///
/// Owner: its lock.
public final class RewriteRules {
  private static final String KEY = "rewrite";
  private static final String SETTINGS = "settings";

  private final Administration broker;
  private @Nullable String origin;

  private RewriteRules(Administration broker, @Nullable String origin) {
    this.broker = broker;
    this.origin = origin;
  }

  /// Applies the rules. Must be called before a listener opens.
  ///
  /// @param configured the rules from the configuration
  /// @param origin where in the configuration the rules are set, or null if it sets none, in which
  ///   case the API may set them
  public static RewriteRules begin(
      Administration broker, Rewrites configured, @Nullable String origin) {
    var rewriting = new RewriteRules(broker, origin);
    broker.access().setRewrites(origin == null ? rewriting.stored() : configured);
    broker.documentChanges().follow(SETTINGS, rewriting::refresh);
    return rewriting;
  }

  /// Applies the stored rules, which another node may have changed.
  public synchronized void refresh() {
    if (origin == null) {
      change(Rewrites.NONE, null);
    }
  }

  /// Applies the rules of a new configuration. The parameters have the same meaning as in [#begin].
  public synchronized void change(Rewrites configured, @Nullable String newOrigin) {
    Rewrites next = newOrigin == null ? stored() : configured;
    origin = newOrigin;
    if (!next.rules().equals(broker.access().rewrites().rules())) {
      broker.access().setRewrites(next);
    }
  }

  private Rewrites stored() {
    String text = broker.store().documents().get(SETTINGS, KEY);
    return text == null ? Rewrites.NONE : parseStored(text);
  }

  /// Parses and validates the stored rules. The API stores only valid rules, but an export may have
  /// been edited before it was imported.
  static Rewrites parseStored(String json) {
    try {
      return parse(Arrays.asList(Json.MAPPER.readValue(json, RewriteRule[].class)));
    } catch (ApiException e) {
      throw new IllegalArgumentException(
          "The stored rewrite rules are invalid: %s. Set %s in the configuration to override them"
              .formatted(e.getMessage(), KEY),
          e);
    }
  }

  public List<RewriteRule> inForce() {
    return broker.access().rewrites().rules().stream().map(RewriteRules::toApi).toList();
  }

  private static RewriteRule toApi(io.relais.broker.rewrite.RewriteRule rule) {
    return new RewriteRule(
        rule.action().name().toLowerCase(Locale.ROOT),
        rule.source(),
        rule.regex(),
        rule.destination());
  }

  /// @return the previous rules
  /// @throws ApiException if a rule is invalid, or if the rules are set in the configuration. The
  ///   error names the invalid field, or where the rules are set
  public synchronized List<RewriteRule> set(List<RewriteRule> newRules) {
    if (origin != null) {
      throw ApiException.conflict("%s is set in %s; change the rules there".formatted(KEY, origin));
    }
    Rewrites rules = parse(newRules);
    List<RewriteRule> before = inForce();
    BrokerAnswers.found(
        broker.submit(
            new Command.PutDocument(
                SETTINGS, KEY, false, Json.MAPPER.writeValueAsString(newRules))));
    broker.access().setRewrites(rules);
    return before;
  }

  private static Rewrites parse(List<RewriteRule> apiRules) {
    int maxRules = io.relais.broker.rewrite.RewriteRule.RULES_MAX;
    new FieldCheck()
        .require(
            apiRules.size() <= maxRules,
            "",
            "there are %d rules, but the limit is %d".formatted(apiRules.size(), maxRules))
        .throwIfAny();
    var check = new FieldCheck();
    List<io.relais.broker.rewrite.RewriteRule.Action> actions = new ArrayList<>();
    for (int i = 0; i < apiRules.size(); i++) {
      RewriteRule rule = apiRules.get(i);
      String at = "[" + i + "]";
      if (rule == null) {
        check.require(false, at, "is null");
      } else {
        actions.add(parse(rule, at + ".", check));
      }
    }
    check.throwIfAny();
    List<io.relais.broker.rewrite.RewriteRule> rules = new ArrayList<>();
    for (int i = 0; i < apiRules.size(); i++) {
      RewriteRule rule = apiRules.get(i);
      rules.add(
          new io.relais.broker.rewrite.RewriteRule(
              actions.get(i),
              String.valueOf(rule.sourceTopic()),
              String.valueOf(rule.regex()),
              String.valueOf(rule.destination())));
    }
    return new Rewrites(rules);
  }

  private static io.relais.broker.rewrite.RewriteRule.Action parse(
      RewriteRule rule, String at, FieldCheck check) {
    String source = check.present(at + "sourceTopic", rule.sourceTopic(), "#");
    check.none(at + "sourceTopic", io.relais.broker.rewrite.RewriteRule.problemWithSource(source));
    String regex = check.present(at + "regex", rule.regex(), ".");
    check.none(at + "regex", io.relais.broker.rewrite.RewriteRule.problemWithRegex(regex));
    String destination = check.present(at + "destination", rule.destination(), "x");
    check.none(
        at + "destination",
        io.relais.broker.rewrite.RewriteRule.problemWithDestination(destination, regex));
    String action = rule.action() == null ? "all" : rule.action();
    return switch (action) {
      case "publish" -> io.relais.broker.rewrite.RewriteRule.Action.PUBLISH;
      case "subscribe" -> io.relais.broker.rewrite.RewriteRule.Action.SUBSCRIBE;
      default -> {
        check.require(
            action.equals("all"),
            at + "action",
            "is '" + action + "', but must be publish, subscribe or all");
        yield io.relais.broker.rewrite.RewriteRule.Action.ALL;
      }
    };
  }
}
