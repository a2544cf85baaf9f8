package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.Permissions;
import io.relais.connectors.permissions.Permissions.Decision;
import io.relais.connectors.permissions.TopicQuestion;
import io.relais.formats.tls.ClientTls;
import io.relais.plugins.http.HttpPermissionsSettings.Format;
import io.relais.runtime.WebService;
import io.relais.spi.toolkit.HeaderKeys;
import io.relais.spi.toolkit.Secret;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.json.JsonMapper;

/// Queries a web service for a client's permissions on a topic.
///
/// Owner: any thread; calls may block.
final class HttpPermissions implements PermissionSource {
  private static final int RESPONSE_BYTES_MAX = 64 * 1024;
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final String RESULT = "result=";

  /// Matches a URL whose path has a `.` or `..` segment. `%2F` counts as a slash, because some
  /// servers decode it before they resolve such segments.
  private static final Pattern DOT_SEGMENT = Pattern.compile("[^?]*(/|%2F)\\.\\.?(/|%2F|\\?|$)");

  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final HttpPermissionsSettings settings;
  private final Map<String, String> templates = new LinkedHashMap<>();
  private final HttpClient http;

  HttpPermissions(HttpPermissionsSettings settings) throws IOException {
    this.settings = settings;
    for (String field : settings.fields()) {
      String[] parts = field.split("=", 2);
      templates.put(parts[0], parts[1]);
    }
    if (templates.isEmpty()) {
      (settings.format() == Format.EMQX
              ? TopicQuestion.ALL
              : List.of("username", "clientid", "topic"))
          .forEach(name -> templates.put(name, "${" + name + "}"));
    }
    http =
        WebService.client(
                settings.timeout(),
                settings.ca() == null ? null : new ClientTls(settings.ca(), null, null).context())
            .build();
  }

  @Override
  public List<String> dependsOn() {
    return TopicQuestion.namesIn(
            "${action}" + settings.url() + templates.values(), TopicQuestion.IN_REQUESTS)
        .stream()
        .distinct()
        .toList();
  }

  @Override
  public Permissions fetch(TopicQuestion query) throws IOException {
    String url =
        TopicQuestion.fill(
            settings.url(),
            name -> URLEncoder.encode(query.value(name), UTF_8).replace("+", "%20"));
    if (settings.url().contains("${") && DOT_SEGMENT.matcher(url).lookingAt()) {
      // a client named `..` could otherwise select another endpoint of the service
      return Decision.DENY;
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    templates.forEach((name, template) -> fields.put(name, query.fill(template)));
    if (settings.format() == Format.EMQX) {
      return requestDecision(url, fields);
    }
    for (int access : query.accesses()) {
      fields.put("acc", access);
      if (requestDecision(url, fields) != Decision.ALLOW) {
        return Decision.DENY;
      }
    }
    return Decision.ALLOW;
  }

  private Decision requestDecision(String endpoint, Map<String, Object> fields) throws IOException {
    String url = endpoint;
    HttpRequest.Builder request = HttpRequest.newBuilder();
    switch (settings.encoding()) {
      case JSON ->
          request
              .header("Content-Type", "application/json")
              .POST(BodyPublishers.ofString(MAPPER.writeValueAsString(fields)));
      case FORM -> request.header("Content-Type", FORM).POST(BodyPublishers.ofString(form(fields)));
      case QUERY -> url += (url.contains("?") ? "&" : "?") + form(fields);
    }
    for (HeaderKeys header : settings.headers()) {
      try {
        request.setHeader(header.name(), new Secret(header.value(), header.valueFile()).read());
      } catch (IllegalArgumentException e) { // the exception's message would reveal the secret
        throw new IOException("the header " + header.name() + " contains invalid characters");
      }
    }
    try {
      HttpResponse<String> response =
          WebService.fetchJson(
              http, URI.create(url), request, settings.timeout(), RESPONSE_BYTES_MAX);
      boolean isForm =
          response
              .headers()
              .firstValue("Content-Type")
              .orElse("")
              .toLowerCase(Locale.ROOT)
              .startsWith(FORM);
      return read(
          settings.format(),
          response.statusCode(),
          isForm && settings.format() == Format.EMQX
              ? formAsJson(response.body())
              : response.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the node is stopping", e);
    }
  }

  private static String form(Map<String, Object> fields) {
    return fields.entrySet().stream()
        .map(
            entry ->
                URLEncoder.encode(entry.getKey(), UTF_8)
                    + "="
                    + URLEncoder.encode(entry.getValue().toString(), UTF_8))
        .collect(Collectors.joining("&"));
  }

  /// Converts a form response such as `result=allow`, which EMQX also accepts, to JSON. The body is
  /// returned unchanged unless it has exactly one result.
  private static String formAsJson(String body) {
    List<String> results =
        Stream.of(body.strip().split("&", -1)).filter(field -> field.startsWith(RESULT)).toList();
    return results.size() == 1
        ? MAPPER.writeValueAsString(Map.of("result", results.getFirst().substring(RESULT.length())))
        : body;
  }

  static Decision read(Format format, int status, String body) throws IOException {
    boolean isRefusal =
        format == Format.EMQX
            ? status == 403
                || status / 100 == 4 && body.matches("(?s).*\"result\"\\s*:\\s*\"deny\".*")
            : status / 100 == 4 && status != 408 && status != 429;
    if (isRefusal) {
      return Decision.DENY;
    }
    if (status / 100 != 2) {
      throw new IOException("it responded with status " + status);
    }
    return switch (format) {
      case GO_AUTH_STATUS -> Decision.ALLOW;
      case GO_AUTH_TEXT -> body.strip().equals("ok") ? Decision.ALLOW : Decision.DENY;
      case GO_AUTH_JSON ->
          field(body, "ok", Map.of("true", Decision.ALLOW, "false", Decision.DENY));
      case EMQX ->
          status == 204
              ? Decision.ALLOW
              : field(
                  body,
                  "result",
                  Map.of(
                      "allow", Decision.ALLOW, "deny", Decision.DENY, "ignore", Decision.IGNORE));
    };
  }

  private static Decision field(String body, String name, Map<String, Decision> meanings)
      throws IOException {
    String wrong =
        "its response must be JSON whose field %s is one of %s"
            .formatted(name, new TreeSet<>(meanings.keySet()));
    try {
      return MAPPER.readTree(body).properties().stream()
          .filter(property -> property.getKey().equalsIgnoreCase(name))
          .findFirst()
          .map(property -> meanings.get(property.getValue().asString("")))
          .orElseThrow(() -> new IOException(wrong));
    } catch (JacksonException e) {
      throw new IOException(wrong, e);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
