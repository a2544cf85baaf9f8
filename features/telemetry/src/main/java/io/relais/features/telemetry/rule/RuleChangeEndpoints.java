package io.relais.features.telemetry.rule;

import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.api.ProposalRequest;
import io.relais.api.ProposedRule;
import io.relais.api.Role;
import io.relais.api.RuleDefinition;
import io.relais.api.RulePreview;
import io.relais.api.RuleSamples;
import io.relais.broker.access.OuterSpace;
import io.relais.broker.administration.AccessControl;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.features.telemetry.alarm.EndedAlarms;
import io.relais.features.telemetry.proposal.Questions;
import io.relais.features.telemetry.proposal.RuleProposal;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.features.telemetry.stream.TelemetrySettings;
import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.context.ApiParts;
import io.relais.node.declared.Declarations;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.protocol.Topics;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Times;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TelemetryRuleConfiguration;
import io.relais.runtime.problem.ApiException;
import io.relais.spi.InvalidSettings;
import io.relais.spi.Violations;
import io.relais.storage.Births;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The REST endpoints that propose, preview, set and delete data rules. Rules are part of the
/// configuration, so each change creates a revision, except for rules in the [DeviceRuleStore].
public final class RuleChangeEndpoints implements DeviceRuleEditor {
  private static final String RULES = "telemetry.rules.";
  private static final int SAMPLES_MAX = 100;

  private static final int PROPOSAL_SAMPLES_MAX = 1_000;

  private final RunningConfiguration running;
  private final ConfigurationEndpoints configuration;
  private final Telemetry telemetry;
  private final Births births;
  private final AccessControl access;
  private final AuditLog audit;
  private final DeviceRuleStore deviceRules;
  private final DocumentStore documents;
  private final Runnable refresh;

  /// @param refresh applies the data rules that are now in `deviceRules`
  public RuleChangeEndpoints(
      Administration broker,
      RunningConfiguration running,
      ApiParts api,
      Telemetry telemetry,
      DeviceRuleStore deviceRules,
      Runnable refresh) {
    this.telemetry = telemetry;
    this.deviceRules = deviceRules;
    this.refresh = refresh;
    documents = DocumentStore.of(broker);
    births = broker.store().births();
    access = broker.access();
    this.running = running;
    configuration = api.configuration();
    audit = api.audit();
  }

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/rules/preview",
            Role.OPERATOR,
            "Show what a data rule would store and publish for sample messages")
        .query("name", String.class, "The name of the rule. It only matters for line protocol")
        .readOnly()
        .takes(RuleSamples.class)
        .givesArrayOf(RulePreview.class)
        .handler(this::preview);
    operations
        .post("/api/v1/rules/proposal", Role.OPERATOR, "Propose a data rule from sample messages")
        .query("yes", String[].class, "The ID of a question to answer with yes. Repeatable")
        .query("no", String[].class, "The ID of a question to answer with no. Repeatable")
        .readOnly()
        .takes(ProposalRequest.class)
        .gives(ProposedRule.class)
        .handler(this::propose);
    operations
        .get("/api/v1/rules/{name}", Role.VIEWER, "Show the definition of a data rule")
        .gives(RuleDefinition.class)
        .versioned(this::state)
        .handler(this::show);
    operations
        .put("/api/v1/rules/{name}", Role.ADMINISTRATOR, "Create or replace a data rule")
        .requiresUnscopedKey()
        .takes(RuleDefinition.class)
        .editsEntries("configuration")
        .versioned(this::state)
        .does(this::put);
    operations
        .delete(
            "/api/v1/rules/{name}",
            Role.ADMINISTRATOR,
            "Delete a data rule; its history is kept until it expires")
        .requiresUnscopedKey()
        .editsEntries("configuration")
        .versioned(this::state)
        .does(call -> delete(call, call.path("name")));
  }

  private @Nullable RuleDefinition definitionOf(String name) {
    return telemetry.settings().rules().stream()
        .filter(rule -> rule.name().equals(name))
        .findFirst()
        .map(RuleDefinitions::of)
        .orElse(null);
  }

  /// Includes a device's stored rule, which another node may have changed a moment ago.
  private @Nullable List<Object> state(Call call) {
    String name = call.path("name");
    configuration.refresh();
    RuleDefinition definition = definitionOf(name);
    if (definition == null) {
      return null;
    }
    JsonNode stored = deviceRules.get(name);
    return stored == null ? List.of(definition) : List.of(definition, stored);
  }

  private RuleDefinition show(Call call) {
    RuleDefinition definition = definitionOf(call.path("name"));
    if (definition == null) {
      throw noRule(call.path("name"));
    }
    return definition;
  }

  private static ApiException noRule(String name) {
    return ApiException.notFound("There is no rule '" + name + "'");
  }

  /// Previews a rule. Only one preview runs at a time, because an expression may use a lot of
  /// memory.
  private synchronized List<RulePreview> preview(Call call) {
    RuleSamples samples = call.body(RuleSamples.class);
    new FieldCheck()
        .require(samples.rule() != null, "rule", "is missing")
        .require(
            samples.messages() != null && samples.messages().size() <= SAMPLES_MAX,
            "messages",
            "must be a list of up to " + SAMPLES_MAX + " messages")
        .throwIfAny();
    Rule rule =
        rule(
            Objects.requireNonNullElse(call.query("name"), "preview"),
            RuleDefinitions.setting(samples.rule()),
            "rule.");
    return RulePreviews.arrivals(samples.messages(), births).stream()
        .map(new RulePreviews(rule, telemetry.settings())::of)
        .toList();
  }

  private synchronized ProposedRule propose(Call call) {
    ProposalRequest request = call.body(ProposalRequest.class);
    if (request.messages() == null
        || request.messages().isEmpty()
        || request.messages().size() > PROPOSAL_SAMPLES_MAX) {
      throw ApiException.invalid("messages", "must be a list of 1 to 1,000 messages");
    }
    List<Arrival> messages = RulePreviews.arrivals(request.messages(), births);
    String topic = messages.getFirst().topic();
    new FieldCheck()
        .none(
            "messages[0].topic",
            topic.length() > 1_000
                ? "has more than 1,000 characters"
                : Topics.problemWithName(topic))
        .throwIfAny();
    ZoneId zone = Times.zone("timeZone", request.timeZone());
    TelemetrySettings settings = telemetry.settings();
    List<String> taken =
        settings.rules().stream()
            .map(existingRule -> existingRule.name().toLowerCase(Locale.ROOT))
            .toList();
    Map<String, Boolean> answers = new HashMap<>();
    call.repeated("yes").forEach(id -> answers.put(id, true));
    call.repeated("no").forEach(id -> answers.put(id, false));
    var questions = new Questions(answers);
    // A data rule's filter cannot begin with $, even in a tenant. So do not split a tenant's topic
    // prefix off a topic that begins with $.
    String mountPoint =
        topic.startsWith("$") ? "" : access.tenancy().splitTopic(topic).mountPoint();
    try {
      Rule rule =
          RuleProposal.of(messages, mountPoint, zone, taken, settings.libraries(), questions);
      return new ProposedRule(rule.name(), RuleDefinitions.of(rule), questions.asked());
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid(
          "messages[0].topic", "cannot have a rule, because a filter " + e.getMessage());
    }
  }

  private void put(Call call) {
    String name = call.path("name");
    RuleDefinition definition = call.body(RuleDefinition.class);
    for (Rule rule : telemetry.settings().rules()) {
      if (rule.name().equals(name)
          && rule.isDatabase() != Boolean.TRUE.equals(definition.database())) {
        throw ApiException.conflict(
            "The rule '%s' is %s, and cannot change its kind; choose another name, or delete it first"
                .formatted(name, rule.isDatabase() ? "a database" : "not a database"));
      }
    }
    put(call, name, RuleDefinitions.setting(definition));
    call.warn(OuterSpace.warning(definition.filter()));
  }

  /// Creates or replaces a rule. The caller must already be authorized.
  void put(Call call, String name, JsonNode setting) {
    if (telemetry.settings().rules().stream().noneMatch(rule -> rule.name().equals(name))) {
      // these tags can be left over from a deleted rule with this name
      deviceRules.dropSinkTags(List.of(name));
      new EndedAlarms(documents).forgetRule(name);
    }
    put(call, name, setting, isOfDevice(name));
  }

  private boolean isOfDevice(String name) {
    return telemetry.settings().deviceRules().contains(name);
  }

  /// Creates or replaces the data rule of one device. If the existing rule is in the configuration,
  /// it is updated there instead of in the [DeviceRuleStore].
  ///
  /// @param call the API request, or null if Relais makes the change automatically. An automatic
  ///   change must not modify the configuration
  /// @param moved the fields to which alarms move, by their current fields
  /// @param sinks the sinks to which a new rule sends its points, in addition to the history
  /// @param sinkTags the tags that sinks receive with the points of a new rule
  public void putForDevice(
      @Nullable Call call,
      String name,
      String filter,
      List<RuleDefinition.Field> fields,
      @Nullable Rule before,
      Map<String, String> moved,
      List<String> sinks,
      Map<String, String> sinkTags) {
    List<String> to =
        before != null || sinks.isEmpty()
            ? null
            : Stream.concat(Stream.of(Rule.HISTORY), sinks.stream()).toList();
    var setting =
        (ObjectNode)
            RuleDefinitions.setting(
                new RuleDefinition(filter, to, null, fields, null, null, null, null));
    if (before == null) {
      deviceRules.putSinkTags(Map.of(name, sinkTags));
    } else {
      setting = settingOf(before).setAll(setting);
      for (JsonNode alarm : setting.path("alarms")) {
        String field = moved.get(alarm.path("field").asString(""));
        if (field != null) {
          ((ObjectNode) alarm).put("field", field);
        }
      }
      if (before.otherFields()) {
        // Otherwise, the payload's key of the same name would fill the old field again.
        moved.keySet().forEach(setting.withArray("ignore")::add);
      }
    }
    put(call, name, setting, before == null || isOfDevice(name));
  }

  /// Deletes the named data rules of devices. The values that they have recorded are kept until
  /// they expire.
  public void dropOfDevices(List<String> names) {
    names.forEach(deviceRules::drop);
    deviceRules.dropSinkTags(names);
    refresh.run();
  }

  private static ObjectNode settingOf(Rule rule) {
    return (ObjectNode) RuleDefinitions.setting(RuleDefinitions.of(rule));
  }

  @Override
  public Set<String> sinks() {
    return DeviceSinks.usable(running.configuration().telemetry());
  }

  @Override
  public boolean isDeclared(String rule) {
    return !isOfDevice(rule)
        && (running.setElsewhere(RULES + rule) != null
            || Declarations.isDeclared(documents, "configuration", RULES + rule));
  }

  @Override
  public void setDestinations(@Nullable Call call, Map<Rule, List<String>> destinations) {
    Map<String, JsonNode> stored = new HashMap<>();
    destinations.forEach(
        (rule, to) -> {
          JsonNode setting = settingOf(rule).set("to", Json.MAPPER.valueToTree(to));
          if (isOfDevice(rule.name())) {
            stored.put(rule.name(), setting);
          } else {
            put(call, rule.name(), setting, false);
          }
        });
    deviceRules.replaceAll(stored);
    refresh.run();
  }

  @Override
  public Map<String, Map<String, String>> sinkTags() {
    return deviceRules.sinkTags();
  }

  @Override
  public void setSinkTags(Map<String, Map<String, String>> byRule) {
    if (!byRule.isEmpty()) {
      deviceRules.putSinkTags(byRule);
      refresh.run();
    }
  }

  @Override
  public void deleteAlarms(Call call, Rule rule, Set<String> alarms) {
    ObjectNode setting = settingOf(rule);
    setting.withArray("alarms").removeIf(alarm -> alarms.contains(alarm.get("name").asString()));
    put(call, rule.name(), setting, isOfDevice(rule.name()));
  }

  /// Returns the fields of a rule in their API representation.
  public static List<RuleDefinition.Field> fieldsOf(Rule rule) {
    return Objects.requireNonNullElse(RuleDefinitions.of(rule).fields(), List.of());
  }

  private void put(@Nullable Call call, String name, JsonNode setting, boolean isOfDevice) {
    Rule rule = rule(name, setting, "");
    deviceRules
        .namesake(name)
        .ifPresent(
            other -> {
              throw ApiException.invalid("name", "differs only in case from the rule " + other);
            });
    if (isOfDevice
        && !rule.isDatabase()
        && deviceRules.accepts(rule, sinks())
        && running.configuration().telemetry().history() != null) {
      JsonNode before = deviceRules.get(name);
      deviceRules.put(name, setting);
      refresh.run();
      if (call != null) {
        audit.note(
            call,
            before == null ? null : Map.of(RULES + name, before),
            Map.of(RULES + name, setting));
      }
      return;
    }
    if (call == null) {
      throw ApiException.conflict(
          "The rule '"
              + name
              + "' needs a configuration change; click Record history on its device's page");
    }
    try {
      configuration.put(call, RULES + name, setting);
    } catch (ApiException failure) {
      List<FieldError> errors = failure.problem().errors();
      throw errors == null ? failure : invalid(RULES + name, errors, "");
    }
    if (isOfDevice) {
      deviceRules.drop(name);
    }
  }

  @Override
  public void delete(Call call, String name) {
    JsonNode ofDevice = isOfDevice(name) ? deviceRules.get(name) : null;
    if (ofDevice != null) {
      deviceRules.drop(name);
      refresh.run();
      audit.note(call, Map.of(RULES + name, ofDevice), null);
    } else if (!configuration.remove(call, RULES + name)) {
      throw noRule(name);
    }
    deviceRules.dropSinkTags(List.of(name));
  }

  private Rule rule(String name, JsonNode setting, String prefix) {
    try {
      return read(name, setting);
    } catch (RunningConfiguration.ConfigRejectedException e) {
      throw invalid(RULES + name, e.errors(), prefix);
    }
  }

  /// Creates an error that refers to the fields of the request instead of the configuration
  /// settings.
  ///
  /// @param prefix the path of the rule within the request
  private static ApiException invalid(String key, List<FieldError> errors, String prefix) {
    List<FieldError> named = new ArrayList<>();
    for (FieldError error : errors) {
      if (error.message().startsWith(key + ".")) {
        String[] parts = error.message().substring(key.length() + 1).split(" ", 2);
        named.add(new FieldError(prefix + RuleDefinitions.field(parts[0]), parts[1]));
      } else {
        named.add(
            error.field().startsWith(RULES) ? new FieldError("name", error.message()) : error);
      }
    }
    return ApiException.invalid(named);
  }

  /// Parses and validates an entry of `telemetry.rules` without applying it.
  private Rule read(String name, JsonNode value)
      throws RunningConfiguration.ConfigRejectedException {
    try {
      TelemetryRuleConfiguration rule = ConfigurationLoader.rule(name, value);
      var violations = new Violations();
      rule.check(
          running.configuration().telemetry().libraries(),
          "telemetry.rules." + name + ".",
          violations);
      violations.throwIfAny();
      return rule.rule(name);
    } catch (InvalidSettings e) {
      throw new RunningConfiguration.ConfigRejectedException(
          e.violations().stream()
              .map(
                  violation ->
                      new FieldError(violation.key(), violation.key() + " " + violation.message()))
              .toList());
    } catch (InvalidConfiguration e) {
      throw new RunningConfiguration.ConfigRejectedException(e);
    }
  }
}
