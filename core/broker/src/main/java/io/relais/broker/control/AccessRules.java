package io.relais.broker.control;

import io.relais.api.Json;
import io.relais.api.Rule;
import io.relais.broker.access.AddressRange;
import io.relais.broker.access.Groups;
import io.relais.broker.access.Rules;
import io.relais.broker.administration.Administration;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The current access rules. They come from the configuration if it contains any, otherwise from
/// the API.
///
/// Owner: its lock. Limits: [#RULES_MAX] rules.
public final class AccessRules {
  private static final int RULES_MAX = 10_000;
  private static final String KEY = "authorization.rules";
  private static final String SETTINGS = "settings";
  private static final String MESSAGES_ONLY =
      "applies to messages, not to connecting; leave it out";

  private final Administration broker;
  private UnaryOperator<List<io.relais.broker.access.Rule>> restriction;
  private @Nullable String origin;
  private Rules written;
  private Rules inForce;

  /// @param configured the rules from the configuration, or null if it contains none
  /// @param origin where in the configuration the rules are set
  private AccessRules(
      Administration broker,
      @Nullable Rules configured,
      @Nullable String origin,
      UnaryOperator<List<io.relais.broker.access.Rule>> restriction) {
    this.restriction = restriction;
    this.broker = broker;
    this.origin = origin;
    this.written = configured == null ? new Rules(stored()) : configured;
    this.inForce = restricted(written);
  }

  /// Applies the rules. Must be called before a listener opens.
  ///
  /// @param configured the rules from the configuration
  /// @param origin where in the configuration the rules are set, or null if it sets none, in which
  ///   case the API may set them
  /// @param restriction can make the rules stricter for the clients of this node. The API still
  ///   lists and stores the rules as they were written
  public static AccessRules begin(
      Administration broker,
      Rules configured,
      @Nullable String origin,
      UnaryOperator<List<io.relais.broker.access.Rule>> restriction) {
    var authorization =
        new AccessRules(broker, origin == null ? null : configured, origin, restriction);
    broker.access().setRules(authorization.inForce);
    broker.documentChanges().follow(SETTINGS, authorization::refresh);
    return authorization;
  }

  public synchronized void refresh() {
    if (origin == null) {
      change(written, null, restriction);
    }
  }

  /// Applies the rules of a new configuration. The parameters have the same meaning as in [#begin].
  public synchronized void change(
      Rules configured,
      @Nullable String newOrigin,
      UnaryOperator<List<io.relais.broker.access.Rule>> restriction) {
    this.restriction = restriction;
    Rules next = newOrigin == null ? new Rules(stored()) : configured;
    origin = newOrigin;
    if (!next.rules().equals(written.rules())
        || !restriction.apply(next.rules()).equals(inForce.rules())) {
      apply(next);
    }
  }

  private void apply(Rules next) {
    written = next;
    inForce = restricted(next);
    broker.access().setRules(inForce);
  }

  private Rules restricted(Rules rules) {
    List<io.relais.broker.access.Rule> stricter = restriction.apply(rules.rules());
    return stricter.equals(rules.rules()) ? rules : rules.restrictedTo(stricter);
  }

  /// Returns the rules in the store, which apply if the configuration has none.
  public List<io.relais.broker.access.Rule> stored() {
    String text = broker.store().documents().get(SETTINGS, KEY);
    return text == null
        ? List.of()
        : parse(Arrays.asList(Json.MAPPER.readValue(text, Rule[].class)), false);
  }

  public synchronized Rules rules() {
    return inForce;
  }

  /// Returns the rules as they were written, before the `restriction` function of [#begin] made
  /// them stricter for this node.
  public synchronized Rules asWritten() {
    return written;
  }

  /// The rules as they were written, for the API.
  public synchronized List<Rule> list() {
    return written.rules().stream().map(AccessRules::toApi).toList();
  }

  /// @throws ApiException if a rule is invalid, or if the rules are set in the configuration. The
  ///   error names the invalid field, or where the rules are set
  public synchronized void set(List<Rule> newRules) {
    BrokerAnswers.found(broker.submit(setting(newRules)));
    apply(new Rules(parse(newRules)));
  }

  /// Validates the rules and returns the command that stores them. The caller must submit the
  /// command and then call [#refresh].
  public synchronized Command setting(List<Rule> newRules) {
    if (origin != null) {
      throw ApiException.conflict("%s is set in %s; change the rules there".formatted(KEY, origin));
    }
    return storeCommand(newRules);
  }

  /// Whether the rules come from the configuration, in which case the stored rules are ignored.
  public synchronized boolean areConfigured() {
    return origin != null;
  }

  /// Copies the configured rules to the store, so that they stay in force after they are removed
  /// from the configuration.
  public synchronized List<Rule> copyToStore() {
    if (origin == null || inForce.rules().isEmpty()) {
      throw ApiException.conflict("The configuration of this node has no rules to copy");
    }
    List<Rule> all = list();
    store(all);
    return all;
  }

  public synchronized List<Rule> inStore() {
    return stored().stream().map(AccessRules::toApi).toList();
  }

  private void store(List<Rule> all) {
    BrokerAnswers.found(broker.submit(storeCommand(all)));
  }

  private Command storeCommand(List<Rule> all) {
    var unused = parse(all); // throws if a rule is invalid
    return new Command.PutDocument(SETTINGS, KEY, false, Json.MAPPER.writeValueAsString(all));
  }

  /// @throws ApiException if a rule is invalid. The error names the field
  public static List<io.relais.broker.access.Rule> parse(List<Rule> apiRules) {
    return parse(apiRules, true);
  }

  /// @param areNew false for rules from the store. The topic filters of stored rules are not
  ///   validated, because the previous release of Relais may have accepted filters that are now
  ///   invalid
  private static List<io.relais.broker.access.Rule> parse(List<Rule> apiRules, boolean areNew) {
    var check = new FieldCheck();
    check.require(
        apiRules.size() <= RULES_MAX,
        "",
        "there are %d rules, but the limit is %d".formatted(apiRules.size(), RULES_MAX));
    List<io.relais.broker.access.Rule> rules = new ArrayList<>();
    for (int i = 0; i < apiRules.size(); i++) {
      Rule rule = apiRules.get(i);
      String at = "[" + i + "]";
      if (rule == null) {
        check.require(false, at, "is null");
        continue;
      }
      rules.add(parse(rule, areNew, at + ".", check));
    }
    check.throwIfAny();
    return rules;
  }

  private static io.relais.broker.access.Rule parse(
      Rule rule, boolean isNew, String at, FieldCheck check) {
    String effect = check.present(at + "effect", rule.effect(), "deny");
    check.require(
        effect.equals("allow") || effect.equals("deny"),
        at + "effect",
        "is '" + effect + "' and must be allow or deny");
    String action = rule.action() == null ? "all" : rule.action();
    boolean known = List.of("publish", "subscribe", "all", "connect").contains(action);
    check.require(
        known, at + "action", "is '" + action + "' and must be publish, subscribe, all or connect");
    var parsedAction =
        switch (action) {
          case "publish" -> io.relais.broker.access.Rule.Action.PUBLISH;
          case "subscribe" -> io.relais.broker.access.Rule.Action.SUBSCRIBE;
          case "connect" -> io.relais.broker.access.Rule.Action.CONNECT;
          default -> io.relais.broker.access.Rule.Action.ALL;
        };
    if (isNew) {
      check.none(
          at + "filter",
          io.relais.broker.access.Rule.problemWithFilter(parsedAction, rule.filter()));
    }
    check.none(
        at + "clientId",
        io.relais.broker.access.Rule.problemWithClientId(parsedAction, rule.clientId()));
    boolean isAboutMessages = parsedAction != io.relais.broker.access.Rule.Action.CONNECT;
    boolean ofAnyQos = rule.maxQos() == null || rule.maxQos() == 2;
    check.require(isAboutMessages || ofAnyQos, at + "maxQos", MESSAGES_ONLY);
    check.require(isAboutMessages || rule.retain() == null, at + "retain", MESSAGES_ONLY);
    AddressRange address = check.range(at + "address", rule.address());
    check.require(
        !"".equals(rule.listener()), at + "listener", "is empty; for all listeners, leave it out");
    if (rule.group() != null) {
      check.none(at + "group", Groups.problemWithName(rule.group()));
    }
    return new io.relais.broker.access.Rule(
        effect.equals("allow")
            ? io.relais.broker.access.Rule.Effect.ALLOW
            : io.relais.broker.access.Rule.Effect.DENY,
        parsedAction,
        rule.filter() == null ? "" : rule.filter(),
        rule.username(),
        rule.clientId(),
        address,
        rule.certificate(),
        rule.group(),
        check.qos(at + "maxQos", rule.maxQos(), 2),
        rule.retain(),
        rule.listener());
  }

  public static Rule toApi(io.relais.broker.access.Rule rule) {
    boolean isAboutMessages = rule.action() != io.relais.broker.access.Rule.Action.CONNECT;
    return new Rule(
        rule.effect().name().toLowerCase(java.util.Locale.ROOT),
        rule.action().name().toLowerCase(java.util.Locale.ROOT),
        isAboutMessages ? rule.filter() : null,
        rule.username(),
        rule.clientId(),
        rule.address() == null ? null : rule.address().toString(),
        rule.certificateName(),
        rule.group(),
        isAboutMessages ? rule.qosMax() : null,
        rule.retain(),
        rule.listener());
  }
}
