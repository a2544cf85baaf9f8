package io.relais.admin.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.admin.rest.Call;
import io.relais.admin.rest.Operations;
import io.relais.api.Encoding;
import io.relais.api.Problem.FieldError;
import io.relais.api.Role;
import io.relais.api.RuleDefinition;
import io.relais.api.RulePreview;
import io.relais.api.RuleSamples;
import io.relais.broker.control.ApiException;
import io.relais.broker.control.FieldCheck;
import io.relais.node.RunningConfiguration;
import io.relais.spi.Point;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.PointReader;
import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.rule.Unreadable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// API calls that try, set and delete telemetry rules. Rules are part of the configuration, so each
/// change is a revision.
public final class RuleChangeCalls {
  private static final String RULES = "telemetry.rules.";
  private static final int SAMPLES_MAX = 100;

  /// A preview shows no further points of a message after this many tags and fields.
  private static final int VALUES_MAX = 200;

  private final RunningConfiguration running;
  private final ConfigurationCalls configuration;

  public RuleChangeCalls(RunningConfiguration running, ConfigurationCalls configuration) {
    this.running = running;
    this.configuration = configuration;
  }

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/rules/preview",
            Role.OPERATOR,
            "Show the points that a data rule would read from some messages")
        .query("name", String.class, "The name of the rule. It only matters for line protocol")
        .looks()
        .takes(RuleSamples.class)
        .givesArrayOf(RulePreview.class)
        .by(this::preview);
    operations
        .put("/api/v1/rules/{name}", Role.ADMINISTRATOR, "Create or replace a data rule")
        .unbounded()
        .takes(RuleDefinition.class)
        .by(this::put);
    operations
        .delete(
            "/api/v1/rules/{name}",
            Role.ADMINISTRATOR,
            "Delete a data rule; its history stays until it expires")
        .unbounded()
        .by(this::delete);
  }

  private Object preview(Call call) {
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
    var filter = new NamedFilter(rule.filter());
    var reader = new PointReader(rule);
    List<RulePreview> previews = new ArrayList<>();
    for (RuleSamples.Sample sample : samples.messages()) {
      byte[] payload = payload(sample, "messages[" + previews.size() + "]");
      previews.add(
          filter.matches(sample.topic())
              ? read(reader, sample.topic(), payload)
              : new RulePreview(sample.topic(), false, List.of(), null));
    }
    return previews;
  }

  private static byte[] payload(RuleSamples.@Nullable Sample sample, String field) {
    if (sample == null
        || sample.topic() == null
        || sample.topic().isEmpty()
        || sample.payload() == null) {
      throw ApiException.invalid(field, "needs a topic and a payload");
    }
    try {
      return sample.encoding() == Encoding.BASE64
          ? Base64.getDecoder().decode(sample.payload())
          : sample.payload().getBytes(UTF_8);
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid(field + ".payload", "is not base64: " + e.getMessage());
    }
  }

  private static RulePreview read(PointReader reader, String topic, byte[] payload) {
    List<RulePreview.Row> rows = new ArrayList<>();
    try {
      int values = 0;
      for (Point point : reader.read(topic, payload, System.currentTimeMillis() * 1_000_000)) {
        rows.add(row(point));
        values += point.tags().size() + point.fields().size();
        if (values >= VALUES_MAX) {
          break;
        }
      }
      return new RulePreview(topic, true, rows, null);
    } catch (Unreadable e) {
      return new RulePreview(topic, true, List.of(), e.getMessage());
    }
  }

  private static RulePreview.Row row(Point point) {
    Map<String, JsonNode> fields = new LinkedHashMap<>();
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    for (Point.Field field : point.fields()) {
      fields.put(
          field.name(),
          field.text() == null ? nodes.numberNode(field.number()) : nodes.stringNode(field.text()));
    }
    return new RulePreview.Row(Instant.EPOCH.plusNanos(point.timeNanos()), point.tags(), fields);
  }

  private @Nullable Object put(Call call) {
    JsonNode setting = RuleDefinitions.setting(call.body(RuleDefinition.class));
    String key = RULES + rule(call.path("name"), setting, "").name();
    try {
      configuration.put(call, key, setting);
    } catch (ApiException failure) {
      List<FieldError> errors = failure.problem().errors();
      throw errors == null ? failure : invalid(key, errors, "");
    }
    return null;
  }

  private @Nullable Object delete(Call call) {
    if (!configuration.remove(call, RULES + call.path("name"))) {
      throw ApiException.notFound("There is no rule '" + call.path("name") + "'");
    }
    return null;
  }

  private Rule rule(String name, JsonNode setting, String prefix) {
    try {
      return running.rule(name, setting);
    } catch (RunningConfiguration.Unfit e) {
      throw invalid(RULES + name, e.errors(), prefix);
    }
  }

  /// Names the fields of the request instead of the keys of the configuration.
  ///
  /// @param prefix where the rule is in the request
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
}
