package io.relais.manager;

import static io.relais.manager.group.Group.Dashboard.HTTPS;
import static io.relais.manager.group.Group.Dashboard.LOOPBACK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.manager.secrets.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Tests opening the dashboard to the network.
@Tag("modules")
class DashboardAccessTest {
  @RegisterExtension final User user = new User();

  private static User.Command set(Group.Dashboard access, String... networks) {
    return group -> {
      group.setDashboard(access, List.of(networks));
      group.apply();
    };
  }

  private JsonNode adminSettings(String host) {
    return GroupFiles.YAML.readTree(user.host(host).file("relais.yaml")).path("admin");
  }

  private List<String> addresses() throws IOException {
    return user.status().stream().map(entry -> String.valueOf(entry.dashboard())).toList();
  }

  @Test
  void a_running_cluster_opens_and_closes_its_dashboard_one_node_at_a_time() throws IOException {
    user.installs("a", "b", "c");
    assertThat(adminSettings("a").toString()).isEqualTo("{\"bind\":\"127.0.0.1:18083\"}");

    String output = user.runs(set(HTTPS));

    assertThat(output).contains("connect to https://b:18083 from here").doesNotContain("warning");
    assertThat(adminSettings("a").path("bind").asString()).isEqualTo("0.0.0.0:18083");
    assertThat(addresses())
        .containsExactly("https://a:18083", "https://b:18083", "https://c:18083");
    user.runs(set(LOOPBACK));
    assertThat(addresses()).containsOnly("null");
    assertThat(user.states()).containsOnly("running");
    assertThat(user.nodes.restartedWithClients).isEmpty();
  }

  @Test
  void a_failed_rollout_is_rolled_back_and_the_mixed_cluster_stays_manageable() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").fatal.add("dashboard.crt");

    assertThat(user.fails(set(HTTPS))).contains("running again on lyon-3");

    assertThat(user.states()).containsOnly("running");
    assertThat(addresses()).containsExactly("null", "https://b:18083", "null");
    user.runs(set(LOOPBACK));
    assertThat(addresses()).containsOnly("null");
  }

  @Test
  void a_dashboard_that_is_open_from_the_start_has_a_password_of_its_own() throws IOException {
    user.creates(
        Group.of(Group.Provider.SSH, null, Group.Software.PACKAGE, null)
            .withDashboard(HTTPS, List.of()),
        "a");
    user.host("a").hasFirewall = true;

    String output = user.runs(user.upgrade("8.0"));

    assertThat(output).contains("warning: lyon-1: connect to https://a:18083 from here");
    assertThat(user.host("a").configured)
        .isNotEmpty()
        .allSatisfy(
            files -> assertThat(files.get("environment")).containsPattern("PASSWORD=[0-9a-f]{20}"));
  }

  @Test
  void the_other_admin_settings_are_merged() throws IOException {
    user.installs("a");
    user.edits(text -> text + "settings: {admin: {hsts: 30d, oidc: {name: Plant}}}\n");

    user.runs(set(HTTPS));
    user.runs(ManagedGroup::apply);

    assertThat(adminSettings("a").propertyNames()).containsExactly("bind", "hsts", "oidc", "tls");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "admin: {bind: '0.0.0.0:80'}",
        "admin: {password: my own password}",
        "admin: {tls: {acme: true}}",
        "admin.bind: '0.0.0.0:80'",
        "admin: 5"
      })
  void settings_cannot_open_the_port_or_replace_the_password(String settings) throws IOException {
    user.creates("a");
    user.edits(text -> text + "settings: {" + settings + "}\n");

    assertThat(user.fails(ManagedGroup::apply))
        .containsAnyOf("the manager sets 'admin.", "section");
  }

  @Test
  void the_dashboard_has_the_users_certificate_or_a_fingerprint() throws IOException {
    user.installs("a", "b");
    user.host("b").ownCertificate =
        CertificateAuthority.create("own", Duration.ofDays(1))
            .issueServer(List.of("mqtt.example.com"));
    user.edits(
        text ->
            text
                + "  settings: {admin: {tls: {certificate: /etc/relais/own.crt}}}\ndashboard: https\n");

    user.runs(ManagedGroup::apply);

    assertThat(adminSettings("b").at("/tls/certificate").asString())
        .isEqualTo("/etc/relais/own.crt");
    assertThat(user.host("b").file("dashboard.key")).isEmpty();
    assertThat(addresses()).containsExactly("https://a:18083", "https://b:18083");
    try (ManagedGroup group = user.manager(false)) {
      List<Instance> all = group.group().instances();
      assertThat(group.dashboardFingerprint(all.getFirst()))
          .matches("(\\p{XDigit}{2}:){31}\\p{XDigit}{2}")
          .isEqualTo(Certificates.fingerprint(user.host("a").file("dashboard.crt")));
      assertThat(group.dashboardFingerprint(all.getLast())).isNull();
    }
  }

  @Test
  void the_dashboard_of_another_broker_stays_closed() {
    Group emqx = Group.of(Group.Provider.SSH, null, Group.Software.DOCKER, "emqx/emqx:5.0.9");

    assertThatThrownBy(() -> emqx.withDashboard(HTTPS, List.of()))
        .hasMessageContaining("only for Relais");
  }

  @Test
  void a_cloud_admits_only_the_named_networks_even_with_an_older_module() throws IOException {
    Group first = Group.of(Group.Provider.SCALEWAY, null, Group.Software.DOCKER, null);
    user.runs(group -> group.create(first, 1, List.of()));
    user.runs(user.upgrade("8.0"));
    Path module = user.files.folder().resolve("terraform/scaleway/main.tf");
    Files.writeString(
        module,
        Files.readString(module)
            .replaceFirst("variable \"dashboard_from\" [^}]*}", "")
            .replaceFirst(".*var.dashboard_from.*\n", ""));
    Path call = user.files.folder().resolve("terraform/main.tf.json");

    assertThat(user.fails(set(HTTPS))).contains("--dashboard-from");
    for (String wrong : List.of("office", "10.0.0.0/33", "10/8")) {
      assertThat(user.fails(set(HTTPS, wrong))).contains("is not a network");
    }
    user.runs(set(HTTPS, "203.0.113.0/24", "198.51.100.7"));

    assertThat(module).content().contains("variable \"dashboard_from\"", "in var.dashboard_from");
    assertThat(call).content().contains("203.0.113.0/24", "198.51.100.7/32");
    user.runs(set(LOOPBACK));
    assertThat(call).content().doesNotContain("dashboard_from");
  }
}
