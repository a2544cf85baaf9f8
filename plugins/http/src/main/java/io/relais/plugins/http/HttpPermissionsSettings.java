package io.relais.plugins.http;

import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.TopicQuestion;
import io.relais.node.config.WebAddress;
import io.relais.runtime.WebService;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.HeaderKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a web service that Relais queries for the permissions on each topic.
public record HttpPermissionsSettings(
    @Key(
            "URL of the service. Use `https`, or `http` for a service on this machine. The path and"
                + " query can contain placeholders.")
        String url,
    @Key(
            value =
                "Request and response format of the service. For mosquitto-go-auth, choose the format"
                    + " whose name ends with your `response_mode`.",
            defaultValue = "emqx")
        Format format,
    @Key(
            value =
                "How the fields are sent: in a POST body (`json` or `form`), or as GET parameters (`query`).",
            defaultValue = "json")
        Encoding encoding,
    @Key(
            value = "Request fields, like `user=${username}`. The default depends on `format`.",
            defaultValue = "")
        List<String> fields,
    @Key("Headers sent with each request.") List<HeaderKeys> headers,
    @Key(value = ConnectionKeys.CA, mustExist = true) @Nullable Path ca,
    @Key(value = "Allows `http` to another machine.", defaultValue = "false") boolean insecure,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements PermissionSource.Settings {
  public enum Format {
    EMQX,
    GO_AUTH_STATUS,
    GO_AUTH_JSON,
    GO_AUTH_TEXT
  }

  public enum Encoding {
    JSON,
    FORM,
    QUERY
  }

  public HttpPermissionsSettings {
    var violations = new Violations();
    String problem =
        url.matches("(?s)[^/]*//[^/?]*\\$\\{.*")
            ? "has a placeholder in its host or port; use placeholders only in the path and the query"
            : WebAddress.problem(TopicQuestion.fill(url, unused -> "x"), insecure);
    violations.parses("url", () -> TopicQuestion.namesIn(url, TopicQuestion.IN_REQUESTS));
    violations.require(problem == null, "url", String.valueOf(problem), "insecure");
    for (String field : fields) {
      violations.require(
          field.indexOf('=') > 0,
          "fields",
          "has '%s'; write NAME=VALUE, like user=${username}".formatted(field));
      violations.parses("fields", () -> TopicQuestion.namesIn(field, TopicQuestion.IN_REQUESTS));
    }
    violations.range("timeout", timeout, Duration.ofMillis(10), Duration.ofMinutes(1));
    violations.throwIfAny();
  }

  @Override
  public PermissionSource open() throws IOException {
    return new HttpPermissions(this);
  }

  @Override
  public String toString() {
    return "HttpPermissionsSettings[%s]".formatted(WebService.shown(url));
  }
}
