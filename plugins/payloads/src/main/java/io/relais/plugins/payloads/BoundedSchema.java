package io.relais.plugins.payloads;

import static java.util.Objects.requireNonNullElse;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.regex.RegularExpression;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// A JSON Schema whose validation is limited by an [EvaluationBudget]. It loads no external schemas
/// except the meta-schemas of the drafts, which the library contains.
///
/// Owner: one thread at a time.
final class BoundedSchema implements Libraries.Schema {
  private static final Pattern DRAFT =
      Pattern.compile("(https?://json-schema\\.org/|classpath:)draft[\\w/#-]+");

  private final Schema schema;
  private final Duration timeout;
  private EvaluationBudget budget;

  BoundedSchema(String text, Duration timeout) {
    this.timeout = timeout;
    // generous, because the library first has to load its classes
    budget = new EvaluationBudget(Duration.ofMinutes(1));
    SchemaRegistry registry =
        SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12,
            builder ->
                builder
                    .schemaLoader(
                        loader ->
                            loader
                                .fetchRemoteResources(false)
                                .allow(address -> DRAFT.matcher(address.toString()).matches()))
                    .schemaRegistryConfig(
                        SchemaRegistryConfig.builder()
                            .locale(Locale.ENGLISH)
                            .preloadSchema(false)
                            .regularExpressionFactory(this::pattern)
                            .build()));
    String problem;
    try {
      JsonNode json = JsonMapper.shared().readTree(text);
      problem = null;
      for (String draft : drafts(json.path("$schema").asString(""))) {
        if (json instanceof ObjectNode object) {
          object.put("$schema", draft);
        }
        problem = firstError(registry.getSchema(SchemaLocation.of(draft)), json);
        if (problem == null) {
          break;
        }
      }
      schema = registry.getSchema(json);
      schema.initializeValidators();
    } catch (JacksonException e) {
      throw new IllegalArgumentException("is not JSON: " + e.getOriginalMessage(), e);
    } catch (RuntimeException | StackOverflowError e) {
      throw new IllegalArgumentException(
          "is not a self-contained JSON Schema: " + e.getMessage(), e);
    }
    if (problem != null) {
      throw new IllegalArgumentException("is not a JSON Schema: " + problem);
    }
  }

  /// Returns the drafts that a `$schema` value may refer to. People write these URLs with `http` or
  /// `https`, and with or without `#`.
  private static List<String> drafts(String written) {
    String newest = SpecificationVersion.DRAFT_2020_12.getDialectId();
    String path = written.replaceFirst("^https?://json-schema\\.org/([^#]*)#?$", "$1");
    if (path.equals("schema")) {
      return List.of(
          newest,
          SpecificationVersion.DRAFT_7.getDialectId(),
          SpecificationVersion.DRAFT_4.getDialectId());
    }
    return List.of(
        Stream.of(SpecificationVersion.values())
            .map(SpecificationVersion::getDialectId)
            .filter(dialectId -> dialectId.replace("#", "").endsWith(".org/" + path))
            .findFirst()
            .orElse(written.isEmpty() ? newest : written));
  }

  private RegularExpression pattern(String regex) {
    Pattern pattern = Pattern.compile(regex);
    return text -> budget.withStack(() -> budget.matcher(pattern, text).find());
  }

  @Override
  public void check(@Nullable Object value) throws Unreadable {
    budget = new EvaluationBudget(timeout);
    String problem;
    try {
      problem = firstError(schema, JsonMapper.shared().readTree(Trees.json(value)));
    } catch (RuntimeException | StackOverflowError e) {
      budget.throwIfExceeded("The schema");
      problem =
          requireNonNullElse(e.getMessage(), "the schema refers to itself in an infinite loop");
    }
    if (problem != null) {
      throw new Unreadable(
          Reason.SCHEMA, "The payload does not match the schema: " + problem + ".");
    }
  }

  private @Nullable String firstError(Schema by, JsonNode json) {
    var context =
        new ExecutionContext(by.createExecutionContext().getExecutionConfig()) {
          @Override
          public void evaluationPathAddLast(String keyword) {
            budget.spend(EvaluationBudget.STEP);
            super.evaluationPathAddLast(keyword);
          }
        };
    Consumer<ExecutionContext> failingFast =
        execution -> execution.executionConfig(config -> config.failFast(true));
    return by.validate(context, json, OutputFormat.DEFAULT, failingFast).stream()
        .findFirst()
        .map(error -> (error.getInstanceLocation() + " " + error.getMessage()).strip())
        .orElse(null);
  }
}
