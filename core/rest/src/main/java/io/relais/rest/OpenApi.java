package io.relais.rest;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.api.Problem;
import io.relais.rest.Operation.Result;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Creates the OpenAPI 3.1 document from the operations and their records. The descriptions of the
/// schemas are the Javadoc of those records.
public final class OpenApi {
  private static final Pattern VALUE = Pattern.compile("\\{(\\w+)}");
  private static final String JSON = "application/json";

  private final Descriptions descriptions = Descriptions.load();
  private final Map<String, Class<?>> schemas = new TreeMap<>();
  private final ArrayDeque<Class<?>> pendingTypes = new ArrayDeque<>();

  /// The OpenAPI document as JSON. It is generated on first use, because generating it at startup
  /// would take a tenth of the startup time.
  public static final class Document {
    private final Operations operations;
    private final String version;
    private volatile byte @Nullable [] json;

    public Document(Operations operations, String version) {
      this.operations = operations;
      this.version = version;
    }

    public byte[] json() {
      byte[] cached = json;
      if (cached == null) {
        cached = Json.MAPPER.writeValueAsBytes(of(operations.all(), version));
        json = cached;
      }
      return cached;
    }
  }

  private OpenApi() {}

  static ObjectNode of(List<Operation> operations, String version) {
    return new OpenApi().document(operations, version);
  }

  private ObjectNode document(List<Operation> operations, String version) {
    ObjectNode root = Json.MAPPER.createObjectNode();
    root.put("openapi", "3.1.0");
    root.putObject("info")
        .put("title", "Relais")
        .put("version", version)
        .put(
            "description",
            "The API of a Relais node: everything that you can do in the dashboard."
                + " A field that can be null may also be omitted from a response.")
        .putObject("license")
        .put("name", "Apache-2.0")
        .put("identifier", "Apache-2.0");
    root.putArray("servers")
        .add(server("http://127.0.0.1:18083", "A node on this machine"))
        .add(server("../..", "The node that serves this document"));
    ObjectNode paths = root.putObject("paths");
    for (Operation operation : operations) {
      ObjectNode path =
          paths.has(operation.path().text())
              ? (ObjectNode) paths.get(operation.path().text())
              : paths.putObject(operation.path().text());
      describe(operation, path.putObject(operation.method().toLowerCase(Locale.ROOT)));
    }
    ObjectNode components = root.putObject("components");
    ObjectNode all = components.putObject("schemas");
    schema(Problem.class);
    while (!pendingTypes.isEmpty()) {
      Class<?> next = pendingTypes.remove();
      all.set(name(next), describe(next));
    }
    ObjectNode schemes = components.putObject("securitySchemes");
    schemes
        .putObject("bearer")
        .put("type", "http")
        .put("scheme", "bearer")
        .put("description", "A token from POST /api/v1/session, or an API key");
    schemes
        .putObject("basic")
        .put("type", "http")
        .put("scheme", "basic")
        .put("description", "Any user name, with an API key as the password");
    return root;
  }

  private void describe(Operation operation, ObjectNode to) {
    to.put("operationId", id(operation));
    to.put("summary", operation.summary());
    if (operation.role() == null) {
      to.putArray("security");
    } else {
      to.put(
          "description",
          operation.scope() == null
              ? "Needs the role %s. API keys with scopes cannot use this endpoint."
                  .formatted(ApiRouter.label(operation.role()))
              : "Needs the role %s. API keys with scopes need the scope %s."
                  .formatted(ApiRouter.label(operation.role()), operation.scope()));
      ArrayNode security = to.putArray("security");
      ArrayNode scopes = security.addObject().putArray("bearer");
      if (operation.scope() != null) {
        scopes.add(operation.scope());
      }
      if (operation.acceptsBasic()) {
        security.addObject().set("basic", scopes);
      }
    }
    ArrayNode parameters = to.putArray("parameters");
    Matcher values = VALUE.matcher(operation.path().text());
    while (values.find()) {
      ObjectNode parameter = parameters.addObject();
      parameter.put("name", values.group(1)).put("in", "path").put("required", true);
      parameter.putObject("schema").put("type", "string");
    }
    for (Operation.Query query : operation.queries()) {
      ObjectNode parameter = parameters.addObject();
      parameter
          .put("name", query.name())
          .put("in", "query")
          .put("description", query.description());
      if (query.isRequired()) {
        parameter.put("required", true);
      }
      parameter.set("schema", schema(query.type()));
    }
    if (operation.state() != null && !operation.readOnly()) {
      parameters
          .addObject()
          .put("name", "If-Match")
          .put("in", "header")
          .put("description", "The `ETag` that you have read. If it is outdated, the status is 412")
          .set("schema", schema(String.class));
    }
    if (operation.body() != null) {
      ObjectNode content = to.putObject("requestBody").put("required", true).putObject("content");
      switch (operation.body()) {
        case Operation.Body.Json(Class<?> type) ->
            content.putObject(JSON).set("schema", schema(type));
        case Operation.Body.File() -> addFile("application/octet-stream", content);
        case Operation.Body.Text(Class<?> json, List<String> types) -> {
          content.putObject(JSON).set("schema", schema(json));
          types.forEach(type -> content.putObject(type).putObject("schema").put("type", "string"));
        }
      }
    }
    ObjectNode responses = to.putObject("responses");
    ObjectNode success = responses.putObject(Integer.toString(operation.status()));
    success.put("description", operation.summary());
    content(operation.result(), success);
    if (operation.state() != null && !operation.method().equals("DELETE")) {
      success
          .putObject("headers")
          .putObject("ETag")
          .put("description", "The version, for `If-Match`")
          .set("schema", schema(String.class));
    }
    responses
        .putObject("default")
        .put("description", "Error details")
        .putObject("content")
        .putObject("application/problem+json")
        .set("schema", schema(Problem.class));
  }

  private static String id(Operation operation) {
    var id = new StringBuilder(operation.method().toLowerCase(Locale.ROOT));
    String rest = operation.path().text().replace("/api/v1/", "");
    for (String part : rest.split("[/{}.]+", -1)) {
      if (!part.isEmpty()) {
        id.append(Character.toUpperCase(part.charAt(0))).append(part.substring(1));
      }
    }
    return id.toString();
  }

  private void content(Result result, ObjectNode to) {
    switch (result) {
      case Result.Nothing() -> {}
      case Result.One(Class<?> type) ->
          to.putObject("content").putObject(JSON).set("schema", schema(type));
      case Result.Array(Class<?> type) -> {
        ObjectNode schema = to.putObject("content").putObject(JSON).putObject("schema");
        schema.put("type", "array").set("items", schema(type));
      }
      case Result.Many(Class<?> type) -> {
        ObjectNode schema = to.putObject("content").putObject(JSON).putObject("schema");
        schema.put("type", "object");
        ObjectNode properties = schema.putObject("properties");
        properties.putObject("items").put("type", "array").set("items", schema(type));
        properties.putObject("next").putArray("type").add("string").add("null");
        properties.putObject("missing").put("type", "array").set("items", schema(String.class));
        properties.forEachEntry(
            (name, property) ->
                addDescription((ObjectNode) property, descriptions.of(Items.class, name)));
        schema.putArray("required").add("items").add("next");
      }
      case Result.Other(String type) -> addFile(type, to.putObject("content"));
    }
  }

  // ---- schemas

  private static String name(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return outer == null ? type.getSimpleName() : outer.getSimpleName() + type.getSimpleName();
  }

  private ObjectNode schema(Type type) {
    ObjectNode schema = Json.MAPPER.createObjectNode();
    if (type instanceof ParameterizedType map && map.getRawType() == Map.class) {
      schema
          .put("type", "object")
          .set("additionalProperties", schema(map.getActualTypeArguments()[1]));
      return schema;
    }
    if (type instanceof ParameterizedType list) {
      schema.put("type", "array").set("items", schema(list.getActualTypeArguments()[0]));
      return schema;
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isArray()) {
      schema.put("type", "array").set("items", schema(plain.getComponentType()));
    } else if (plain == String.class) {
      schema.put("type", "string");
    } else if (plain == Instant.class) {
      schema.put("type", "string").put("format", "date-time");
    } else if (plain == boolean.class || plain == Boolean.class) {
      schema.put("type", "boolean");
    } else if (Set.of(int.class, Integer.class).contains(plain)) {
      schema.put("type", "integer").put("format", "int32");
    } else if (Set.of(long.class, Long.class).contains(plain)) {
      schema.put("type", "integer").put("format", "int64");
    } else if (plain == double.class || plain == Double.class) {
      schema.put("type", "number").put("format", "double");
    } else if (plain.isEnum()) {
      ArrayNode values = schema.put("type", "string").putArray("enum");
      Arrays.stream(plain.getEnumConstants())
          .map(value -> Json.MAPPER.convertValue(value, String.class))
          .forEach(values::add);
    } else if (plain.isRecord()) {
      if (schemas.put(name(plain), plain) == null) {
        pendingTypes.add(plain);
      }
      schema.put("$ref", "#/components/schemas/" + name(plain));
    } else if (plain != Object.class && !JsonNode.class.isAssignableFrom(plain)) {
      // Object and JsonNode accept any value, so their schema stays empty
      throw new IllegalArgumentException("There is no schema for " + plain);
    }
    return schema;
  }

  private ObjectNode describe(Class<?> record) {
    ObjectNode schema = Json.MAPPER.createObjectNode();
    schema.put("type", "object");
    addDescription(schema, descriptions.of(record));
    ObjectNode properties = schema.putObject("properties");
    Map<String, Boolean> needed = new LinkedHashMap<>();
    for (RecordComponent component : record.getRecordComponents()) {
      String name = jsonName(record, component);
      ObjectNode componentSchema = schema(component.getGenericType());
      boolean nullable = isNullable(component.getAnnotatedType());
      ObjectNode property = nullable ? orNull(componentSchema) : componentSchema;
      addDescription(property, description(component));
      properties.set(name, property);
      needed.put(name, !nullable);
    }
    ArrayNode required = Json.MAPPER.createArrayNode();
    needed.forEach(
        (name, isRequired) -> {
          if (isRequired) {
            required.add(name);
          }
        });
    if (!required.isEmpty()) {
      schema.set("required", required);
    }
    return schema;
  }

  /// Returns the description of a record component. If the component is an enum, the description
  /// ends with a list of the values and their meanings.
  private @Nullable String description(RecordComponent component) {
    String description = descriptions.of(component.getDeclaringRecord(), component.getName());
    Class<?> type = component.getType();
    if (description == null || !type.isEnum()) {
      return description;
    }
    var text = new StringBuilder(description).append('\n');
    for (Object constant : type.getEnumConstants()) {
      String meaning = descriptions.of(type, ((Enum<?>) constant).name());
      if (meaning != null) {
        text.append(
            "\n- `%s`: %s".formatted(Json.MAPPER.convertValue(constant, String.class), meaning));
      }
    }
    return text.toString().strip();
  }

  private static void addDescription(ObjectNode schema, @Nullable String description) {
    if (description != null) {
      schema.put("description", description);
    }
  }

  private static ObjectNode orNull(ObjectNode schema) {
    if (schema.has("$ref")) {
      ObjectNode either = Json.MAPPER.createObjectNode();
      either.putArray("anyOf").add(schema).addObject().put("type", "null");
      return either;
    }
    if (schema.has("type")) {
      String type = schema.get("type").stringValue();
      schema.putArray("type").add(type).add("null");
    }
    if (schema.has("enum")) {
      ((ArrayNode) schema.get("enum")).addNull();
    }
    return schema;
  }

  private static boolean isNullable(AnnotatedElement element) {
    return element.isAnnotationPresent(Nullable.class);
  }

  /// Returns the JSON name of a record component: the value of its `@JsonProperty`, or else its
  /// Java name.
  private static String jsonName(Class<?> record, RecordComponent component) {
    try {
      JsonProperty given =
          record.getDeclaredField(component.getName()).getAnnotation(JsonProperty.class);
      return given == null ? component.getName() : given.value();
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("a record has a field for each component", e);
    }
  }

  private static ObjectNode server(String url, String description) {
    return Json.MAPPER.createObjectNode().put("url", url).put("description", description);
  }

  private static void addFile(String type, ObjectNode content) {
    ObjectNode schema = content.putObject(type).putObject("schema").put("type", "string");
    if (!type.equals(JSON) && !type.startsWith("text/")) {
      schema.put("format", "binary");
    }
  }
}
