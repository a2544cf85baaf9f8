package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the manual and the dashboard list exactly what the `operator` role can destroy.
class OperatorRoleTest {
  /// The routes that an operator can use and that destroy no data. Every other route belongs in the
  /// table "What an operator can delete" in `docs/api.md`.
  private static final String HARMLESS =
      """
      PUT alarms/{id}/acknowledge
      PUT alarms/{id}/mute
      GET authentication
      DELETE authorization/cache
      GET authorization/rules
      POST authorization/rules/try
      GET bans
      POST bans
      GET bridges/{name}/failures
      POST bridges/{name}/skip
      POST bridges/{name}/test
      GET clients/{clientId}/in-flight
      GET clients/{clientId}/queue
      GET clients/{clientId}/shared-backlogs
      GET clients/{clientId}/timeline
      GET clients/{clientId}/timeline/live
      GET configuration
      GET configuration/revisions
      GET configuration/revisions/{number}
      GET configuration/warnings
      POST declared/lookup
      GET delayed
      GET discovery/custom
      GET discovery/custom/{key}
      GET discovery/devices/{device}/belongings
      GET discovery/devices/{device}/retained-commands
      POST discovery/devices/{device}/commands
      GET discovery/leftovers
      GET discovery/problems
      POST discovery/proposal
      GET discovery/topics
      POST explain/connect
      GET explain/messages
      GET explain/messages/{id}
      POST explain/publish
      POST explain/subscribe
      POST history/sql
      POST history/sql/export
      GET mqtt
      GET rewrite
      POST rules/preview
      POST rules/proposal
      GET rules/{name}/failures
      DELETE session
      DELETE session/others
      PUT session/password
      GET set-aside/{kind}/{name}
      GET set-aside/{kind}/{name}/download
      POST set-aside/{kind}/{name}/retry
      GET sinks/{name}/failures
      POST sinks/{name}/test
      GET sources/{name}/failures
      GET subscribe
      GET tenants/former-members
      POST topic-metrics
      POST request
      GET traces
      POST traces
      GET traces/{name}
      GET traces/{name}/download
      POST traces/{name}/stop
      GET users
      GET users/login-time
      GET users/{username}
      GET queues/{name}/messages
      GET webhooks/{name}/failures
      POST webhooks/{name}/skip
      POST webhooks/{name}/test
      /api/v2/query
      /health
      /ping
      /query
      """;

  @Test
  void every_route_of_an_operator_is_listed_as_destructive_or_known_to_be_harmless()
      throws IOException {
    List<String> classified = new ArrayList<>(HARMLESS.lines().toList());
    documented().values().forEach(classified::addAll);

    List<String> routes = new ArrayList<>(operatorRoutes());
    routes.addAll(foreignRoutes());

    assertThat(routes)
        .as("the routes in HARMLESS and under 'What an operator can delete' in docs/api.md")
        .containsExactlyInAnyOrderElementsOf(classified);
  }

  /// The compiler checks that the other languages have the same entries.
  @Test
  void the_dashboard_lists_the_same_data_as_the_manual() throws IOException {
    String text = read("admin/dashboard/src/text/en/operator.ts");

    assertThat(matches("\\w+:\\s+\"(.+)\",", text))
        .containsExactlyElementsOf(documented().keySet());
  }

  /// Returns the routes in the manual's table, by the data that they destroy.
  private static Map<String, List<String>> documented() throws IOException {
    String section = read("docs/api.md").split("### What an operator can delete\n", 2)[1];
    Map<String, List<String>> table = new LinkedHashMap<>();
    section
        .lines()
        .takeWhile(line -> !line.startsWith("#"))
        .filter(line -> line.startsWith("|") && line.contains("`"))
        .map(line -> line.split("\\|", -1))
        .forEach(row -> table.put(row[1].strip(), matches("`(.+?)`", row[2])));
    return table;
  }

  /// Returns the routes that need the `operator` role, and the routes of viewers other than GET.
  private static List<String> operatorRoutes() {
    List<String> routes = new ArrayList<>();
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      for (var path : api.get("/api/v1/openapi.json").get("paths").properties()) {
        for (var call : path.getValue().properties()) {
          String method = call.getKey().toUpperCase(Locale.ROOT);
          String needs = call.getValue().path("description").asString("");
          if (needs.startsWith("Needs the role operator")
              || (needs.startsWith("Needs the role viewer") && !method.equals("GET"))) {
            routes.add(method + " " + path.getKey().replace("/api/v1/", ""));
          }
        }
      }
    }
    return routes;
  }

  /// Returns the paths that emulate other products, which the OpenAPI document omits.
  private static List<String> foreignRoutes() throws IOException {
    List<String> routes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Commands.inRepository("features"))) {
      for (Path file : files.filter(path -> path.toString().endsWith("Feature.java")).toList()) {
        routes.addAll(matches("addForeign\\(\\s*\"(.+?)\"", Files.readString(file)));
      }
    }
    return routes;
  }

  private static String read(String path) throws IOException {
    return Files.readString(Commands.inRepository(path));
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
