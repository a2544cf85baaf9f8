package io.relais.systemtests.online;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Runs the example in docs/single-sign-on.md against Keycloak with its default settings.
@Tag("release")
class KeycloakTest {
  private static final String USER =
      "{'id': '%1$s', 'username': '%1$s', 'enabled': true, 'email': '%1$s@example.com', 'firstName': 'a', 'lastName': 'b', 'credentials': [{'type': 'password', 'value': 'secret'}], 'groups': ['mqtt-admins'], 'realmRoles': ['maintenance']}";
  private static final String REALM =
      """
      {'realm': 'plant', 'enabled': true, 'revokeRefreshToken': true, 'users': [%s, %s],
       'groups': [{'id': 'admins', 'name': 'mqtt-admins'}], 'roles': {'realm': [{'name': 'maintenance'}]},
       'clients': [{'clientId': 'relais', 'secret': 'hush', 'redirectUris': ['https://mqtt.example.com:18083/sso'],
         'protocolMappers': [{'name': 'groups', 'protocol': 'openid-connect', 'protocolMapper': 'oidc-group-membership-mapper',
           'config': {'claim.name': 'groups', 'full.path': 'true', 'id.token.claim': 'true', 'userinfo.token.claim': 'true'}}]}]}
      """
          .formatted(USER.formatted("ann"), USER.formatted("bob"));

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();

  private void configure(Keycloak keycloak, String... more) throws IOException {
    String example =
        Files.readString(Commands.inRepository("docs/single-sign-on.md"))
            .split("```(yaml)?", -1)[1]
            .replace("https://id.example.com", keycloak.outer);
    List<String> keys =
        new ArrayList<>(
            List.of("client-secret=hush", "recheck=1s", "internal-url=" + keycloak.inner));
    new YAMLMapper()
        .readTree(example)
        .at("/admin/oidc")
        .forEachEntry(
            (key, value) ->
                keys.add(key + "=" + (value.isArray() ? value.get(0) : value).asString()));
    keys.addAll(List.of(more));
    relais.restart(keys.stream().map(key -> "admin.oidc." + key).toArray(String[]::new));
  }

  private Api signIn(Keycloak keycloak, String user, String role) throws Exception {
    Api api = relais.closing(Api.at(relais.api(), null));
    Api.Answer start = api.post("/api/v1/session/sso/start", "").is(200);
    Api.Answer session =
        api.post(
                "/api/v1/session/sso",
                json(
                    "{'code': '%s', 'verifier': '%s'}"
                        .formatted(
                            keycloak.logIn(start.text("url"), user), start.text("verifier"))))
            .is(200);
    assertThat(session.text("role")).isEqualTo(role);
    return api.as(session.text("token"));
  }

  @Test
  void groups_and_realm_roles_let_people_in_until_they_are_removed(@TempDir Path folder)
      throws Exception {
    try (var keycloak = new Keycloak(folder)) {
      keycloak.administer("POST", "", REALM);
      keycloak.administer(
          "POST", "/plant/client-scopes", "{'name': 'groups', 'protocol': 'openid-connect'}");
      configure(keycloak);
      Api ann = signIn(keycloak, "ann", "administrator");
      Api bob = signIn(keycloak, "bob", "administrator");

      keycloak.administer("DELETE", "/plant/users/bob/groups/admins", "");
      soon(() -> bob.get("/api/v1/session").is(401));
      ann.get("/api/v1/session").is(200);
      keycloak.administer("DELETE", "/plant/users/ann", "");
      soon(() -> ann.get("/api/v1/session").is(401));

      configure(keycloak, "groups-claim=realm_access.roles");
      assertThat(signIn(keycloak, "bob", "operator").get("/api/v1/session").text("username"))
          .isEqualTo("bob (SSO)");
    }
  }
}
