package io.relais.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.relais.node.config.Configuration;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Checks the Helm chart without a Kubernetes cluster. The scripts in
/// testing/system-tests/kubernetes use a real cluster.
@Tag("install")
class KubernetesTest {
  private static final Path PLAIN = Path.of("../../dist/deploy/kubernetes/relais.yaml");
  private static final String OWN_SECRETS =
      "admin: { passwordSecret: relais-admin }\ncluster: { tlsSecret: relais-cluster }\n";
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final List<Class<? extends HasMetadata>> KINDS =
      List.of(
          ConfigMap.class,
          Secret.class,
          Service.class,
          ServiceAccount.class,
          Ingress.class,
          StatefulSet.class,
          PodDisruptionBudget.class,
          ServiceMonitor.class);

  /// A mapper that rejects unknown fields. By default, the Kubernetes model classes collect them
  /// instead.
  private static final ObjectMapper STRICT =
      new ObjectMapper()
          .setAnnotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated member) {
                  return false;
                }
              });

  @AutoClose private static Chart chart;

  @TempDir private Path folder;

  @BeforeAll
  static void startHelm(@TempDir Path home) throws IOException {
    chart = new Chart(home);
  }

  @Test
  void the_plain_manifests_are_the_output_of_the_chart_and_have_no_secrets() throws IOException {
    String manifests =
        "# Generated from dist/deploy/helm/relais. See docs/kubernetes.md.\n"
            + chart.render(OWN_SECRETS).strip()
            + "\n";
    if (Boolean.getBoolean("relais.write")) {
      Files.writeString(PLAIN, manifests);
    }

    assertThat(PLAIN)
        .as("to update it, run this test with -Drelais.write=true")
        .hasContent(manifests);
    assertThat(parseAndValidate(manifests).propertyNames())
        .noneMatch(name -> name.startsWith("Secret"));
    assertThatThrownBy(() -> parseAndValidate(manifests.replace("containerPort", "containerPrt")))
        .hasMessageContaining("Unrecognized field \"containerPrt\"");
  }

  @Test
  void a_name_that_helm_reads_as_a_number_causes_a_warning() throws IOException {
    String manifests =
        chart.render(
            """
            config:
              authorization: { rules: [{ effect: deny, filter: "#", username: 1.10, client-id: "1.10", max-qos: 1 }] }
              tenants: { acme: { groups: [staff, false] } }
              telemetry: { rules: { home: { database: true } } }
            """);

    assertThat(manifests.lines().filter(line -> line.contains("WARNING")))
        .satisfiesExactly(
            line -> assertThat(line).contains("config.authorization.rules[0].username as 1.1,"),
            line -> assertThat(line).contains("config.tenants.acme.groups[1] as false"));
    assertThat(parseAndValidate(manifests).has("ConfigMap relais")).isTrue();
  }

  @Test
  void an_upgrade_keeps_the_secrets_and_scaling_restarts_no_pod() throws IOException {
    JsonNode before = render("{}");
    JsonNode[] secrets = {
      before.required("Secret relais-admin"), before.required("Secret relais-cluster")
    };

    JsonNode scaled = parseAndValidate(chart.render("replicas: 5", secrets));
    JsonNode configured = render(OWN_SECRETS + "config: { log: { level: debug } }");

    assertThat(scaled).contains(secrets);
    assertThat(pod(scaled)).isEqualTo(pod(before));
    assertThat(configuration(scaled)).contains("nodes: 5");
    assertThat(pod(configured)).isNotEqualTo(pod(before));
  }

  @Test
  void all_options_together_are_valid_for_kubernetes_and_for_the_node() throws IOException {
    JsonNode all =
        render(
            OWN_SECRETS
                + """
                image: { repository: "registry:5000/relais", tag: "1.0", pullSecrets: [registry] }
                memory: 4Gi
                cpu: { request: 1, limit: 2.5 }
                storage: { size: 1Ti, className: fast }
                mqtt: { tlsSecret: public, service: { type: LoadBalancer, annotations: { a: b } } }
                admin: { tlsSecret: public }
                config: { limits: { sessions: 2000000 }, cluster: { client-address: "example.com:8883" } }
                envSecrets: [tokens]
                fileSecrets: [users, keys]
                serviceMonitor: { enabled: true, keySecret: metrics, labels: { a: b }, tlsConfig: { serverName: a } }
                antiAffinity: required
                nodeSelector: { disk: ssd }
                tolerations: [{ key: broker, operator: Exists }]
                podAnnotations: { a: b }
                """);
    for (String mount : pod(all).findValuesAsString("mountPath")) {
      for (String key : List.of("tls.crt", "tls.key", "ca.crt")) {
        Files.createFile(Files.createDirectories(Path.of(folder + mount)).resolve(key));
      }
    }
    Path file =
        Files.writeString(
            folder.resolve("relais.yaml"), configuration(all).replace("/etc/", folder + "/etc/"));

    Configuration node =
        ConfigurationLoader.load(
                new ConfigurationLoader.Sources(
                    file, Map.of("RELAIS_NODE_ID", "relais-0"), List.of(), List.of()))
            .configuration();

    assertThat(node.limits().sessions()).isEqualTo(2_000_000);
    assertThat(node.listeners()).hasSize(2).allMatch(listener -> listener.tls() != null);
    assertThat(all.at("/Service relais/spec").findValuesAsString("port"))
        .containsExactly("8883", "8084");
    assertThat(pod(all).findValuesAsString("scheme")).containsExactly("HTTPS", "HTTPS", "HTTPS");
    assertThat(pod(all).findValuesAsString("value"))
        .contains("-Xmx2304m -XX:MaxDirectMemorySize=1152m");
    assertThat(all.at("/ServiceMonitor relais/spec/selector/matchLabels"))
        .isNotEmpty()
        .isEqualTo(all.at("/Service relais-admin/metadata/labels"));
  }

  @Test
  void common_values_are_applied_to_their_objects_and_change_no_selector() throws IOException {
    JsonNode all =
        render(
            """
            cluster: { tlsSecret: nodes }
            admin:
              ingress: { enabled: true, host: a.example, className: traefik, tlsSecret: web, annotations: { a: b } }
            mqtt:
              tlsSecret: public
              ingress: { enabled: true, host: b.example, allowPlain: true }
              service: { type: LoadBalancer, loadBalancerSourceRanges: [203.0.113.0/24], nodePorts: { wss: 30084 } }
            serviceAccount: { create: true, annotations: { role: broker } }
            affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: rack }] } }
            topologySpreadConstraints: [{ maxSkew: 1, topologyKey: hall, whenUnsatisfiable: DoNotSchedule }]
            priorityClassName: high
            commonLabels: { team: "7" }
            podLabels: { tier: edge }
            extraVolumes: [{ name: plugins, emptyDir: {} }]
            extraVolumeMounts: [{ name: plugins, mountPath: /plugins }]
            """);

    String backend = "/spec/rules/0/http/paths/0/backend/service";
    Map.of(
            "/Ingress relais-admin" + backend + "/name",
            "relais-admin",
            "/Ingress relais-admin/spec/tls/0/secretName",
            "web",
            "/Ingress relais" + backend + "/port/name",
            "wss",
            "/Service relais/spec/loadBalancerSourceRanges/0",
            "203.0.113.0/24",
            "/Service relais/spec/ports/1/nodePort",
            "30084",
            "/ServiceAccount relais/metadata/annotations/role",
            "broker")
        .forEach((path, value) -> assertThat(all.at(path).asString("")).as(path).isEqualTo(value));
    assertThat(all)
        .allMatch(object -> object.at("/metadata/labels/team").stringValue().equals("7"));
    assertThat(all.findValues("selector").toString()).doesNotContain("team", "tier");
    JsonNode pod = pod(all);
    assertThat(pod.at("/metadata/labels").propertyNames()).contains("team", "tier");
    assertThat(pod.at("/spec/serviceAccountName").asString()).isEqualTo("relais");
    assertThat(pod.at("/spec/priorityClassName").asString()).isEqualTo("high");
    assertThat(pod.findValuesAsString("topologyKey"))
        .contains("rack", "hall", "kubernetes.io/hostname");
    assertThat(pod.at("/spec/volumes").findValuesAsString("name")).contains("config", "plugins");
    assertThat(pod.findValuesAsString("mountPath")).contains("/plugins");
  }

  /// `helm upgrade --reuse-values` uses the default values of the old chart, so the current chart
  /// must work without the values that were added since.
  @Test
  void the_values_of_an_older_chart_give_the_same_objects() throws IOException {
    String without =
        """
        admin: { passwordSecret: relais-admin, ingress: null }
        cluster: { tlsSecret: relais-cluster }
        mqtt: { ingress: null, service: { nodePorts: null } }
        serviceAccount: null
        affinity: null
        commonLabels: null
        podLabels: null
        """;

    assertThat(render(without)).isEqualTo(parseAndValidate(Files.readString(PLAIN)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          image: { repository: "" }                  | there is no public image
          image: { repository: "relais:1" }          | to image.tag
          replicaCount: 3                            | replicaCount' not allowed
          memory: 512Mi                              | at least 1Gi
          mqtt: { service: { type: LoadBalancer } }  | Set mqtt.tlsSecret
          config: { admin: { password: visible } }   | config.admin.password is set
          mqtt: { ingress: { enabled: true, host: a } } | Set mqtt.ingress.tlsSecret
          mqtt: { service: { loadBalancerSourceRanges: [10.0.0.0/8] } } | keeps nobody out of a ClusterIP
          mqtt: { tlsSecret: a, service: { type: NodePort, nodePorts: { mqtt: 30000 } } } | the open ports are mqtts, wss
          podLabels: { app.kubernetes.io/name: a }   | the chart selects by it
          """)
  void wrong_values_are_refused_with_the_reason(String values, String reason) {
    assertThatThrownBy(() -> render(OWN_SECRETS + values)).hasMessageContaining(reason);
  }

  private JsonNode render(String values) throws IOException {
    return parseAndValidate(chart.render(values));
  }

  /// Validates each object against the Kubernetes API model, and returns the objects keyed by kind
  /// and name.
  static JsonNode parseAndValidate(String manifests) throws IOException {
    ObjectNode all = YAML.createObjectNode();
    for (JsonNode object :
        YAML.readerFor(JsonNode.class).<JsonNode>readValues(manifests).readAll()) {
      String kind = object.get("kind").asString();
      var type =
          KINDS.stream()
              .filter(candidate -> candidate.getSimpleName().equals(kind))
              .findAny()
              .orElseThrow();
      HasMetadata parsed = STRICT.readValue(object.toString(), type);
      assertThat(parsed.getApiVersion()).isEqualTo(HasMetadata.getApiVersion(type));
      all.set(kind + " " + parsed.getMetadata().getName(), object);
    }
    return all;
  }

  static JsonNode pod(JsonNode all) {
    return all.requiredAt("/StatefulSet relais/spec/template");
  }

  private static String configuration(JsonNode all) {
    return all.requiredAt("/ConfigMap relais/data/relais.yaml").asString();
  }

  @Test
  void the_alerts_fire_with_the_labels_that_the_prometheus_operator_assigns() throws IOException {
    JsonNode all = render("{}");
    String labels =
        "job=\"mqtt-admin\",namespace=\"iot\",container=\"%s\""
            .formatted(all.findValue("containers").get(0).get("name").asString());
    Path test =
        Files.writeString(
            folder.resolve("alerts.yaml"),
            """
      rule_files: ['%s']
      tests:
        - interval: 1m
          input_series:
            - { series: 'up{%s,instance="a"}', values: 0 0 0 0 stale }
            - { series: 'up{job="relais",instance="b"}', values: 0 0 0 0 stale }
            - { series: 'up{job="other",instance="c"}', values: 0 0 0 0 stale }
            - { series: 'relais_build{%2$s}', values: 1 stale }
            - { series: 'relais_alarm_active{%2$s,name="no-quorum"}', values: 1 1 1 1 stale }
          promql_expr_test:
            - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
              eval_time: 3m
              exp_samples:
                - { labels: '{alertname="RelaisDown",severity="critical"}', value: 2 }
                - { labels: '{alertname="RelaisAlarm",severity="critical"}', value: 1 }
            - expr: count by (alertname) (ALERTS{alertstate="firing"})
              eval_time: 10m
              exp_samples: [{ labels: '{alertname="RelaisGone"}', value: 1 }]
      """
                .formatted(
                    Commands.inRepository("dist/monitoring/prometheus-alerts.yml").toAbsolutePath(),
                    labels));

    assertThat(Commands.run("promtool", "test", "rules", test.toString())).contains("SUCCESS");
  }

  @Test
  void access_rules_and_tenants_restart_no_pod_and_a_pod_takes_variables_and_sidecars()
      throws IOException {
    JsonNode changed =
        render(
            """
      config: { authorization: { rules: [{ effect: allow, filter: a }] }, tenants: { a: { users: [a] } } }
      env: { TZ: UTC, COUNT: 3 }
      jvmOptions: -Da=b
      sidecars: [{ name: restic, image: restic/restic }]
      """);

    assertThat(changed.findValue("checksum/config"))
        .isEqualTo(render("{}").findValue("checksum/config"));
    assertThat(changed.findValue("containers").toString())
        .contains("RELAIS_RELOAD_ON_CHANGE", "m -Da=b", "\"value\":\"3\"", "restic/restic");
  }
}
