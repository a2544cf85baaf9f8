package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests a beginner's first steps in the dashboard: the MQTT lessons, the sample smart home, and
/// the code snippets for connecting devices.
@ExtendWith(Chromium.class)
@Tag("browser")
class FirstStepsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void first_steps_stay_while_clients_are_connected_until_they_are_dismissed() {
    try (var relais = EmbeddedRelais.start();
        Api _ = Api.ready(relais);
        MqttSocket _ = relais.clients().connected(MQTT_5);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator clients = visitor.page().locator(".stat:has-text('Connected clients') .stat-value");
      assertThat(clients).hasText("1");
      assertThat(visitor.page().locator("h2:text-is('First steps')")).isVisible();

      press(visitor, "Dismiss first steps");
      visitor.page().reload();

      assertThat(clients).hasText("1");
      assertThat(visitor.page().locator("h2:text-is('First steps')")).isHidden();
      press(visitor, "Show first steps");
      assertThat(visitor.page().locator("h2:text-is('First steps')")).isVisible();
    }
  }

  @Test
  void the_six_lessons_behave_as_described_and_leave_nothing_behind() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      Locator broker = page.locator(".actor-broker");
      page.locator("main").getByText("Learn MQTT").click();

      press(
          visitor,
          "Connect both devices",
          "Publish 20 degrees",
          "Subscribe the phone",
          "Publish 21 degrees");
      page.getByLabel("Your own message").fill("é".repeat(70));
      press(visitor, "Publish");
      shows(visitor, "phone", "21", "é".repeat(70));
      assertThat(broker).containsText("Subscribed to kitchen/temperature");

      press(
          visitor,
          "Next lesson",
          "Connect and subscribe",
          "Publish to kitchen/temperature",
          "Publish to garden/temperature",
          "Publish to kitchen/oven/temperature");
      shows(visitor, "display", "21", "180");
      shows(visitor, "phone", "21", "12");

      press(
          visitor,
          "Next lesson",
          "Connect and subscribe",
          "QoS 0: send A and cut off the phone",
          "QoS 1: send B and cut off the phone",
          "QoS 1: send C and cut off the sensor",
          "QoS 2: send D and cut off the sensor");
      assertThat(page.locator(".wire")).containsText("PUBCOMP");
      shows(visitor, "phone", "B", "C", "C", "D");

      press(
          visitor,
          "Next lesson",
          "Publish 20 and retain it",
          "Publish 21 and retain it",
          "Subscribe the phone");
      shows(visitor, "broker", "21");
      press(visitor, "Retain an empty message");
      shows(visitor, "phone", "21", "(empty)");
      assertThat(broker).not().containsText("Retained");

      press(
          visitor,
          "Next lesson",
          "Let the phone watch the sensor",
          "Connect the sensor with a will");
      assertThat(broker).containsText("Last will stored");
      MqttSocket outside =
          relais.clients().connected(MQTT_5).timeout(TIMEOUT).subscribe("learn/+/sensor/status", 0);
      press(visitor, "Pull the plug");
      assertThat(MqttSocket.text(outside.receive())).isEqualTo("offline");
      assertThat(broker).not().containsText("Last will stored");
      assertThat(page.locator(".wire")).not().containsText("Sensor → BrokerDISCONNECT");
      press(visitor, "Plug it back in");
      assertThat(broker).containsText("Last will stored");
      press(visitor, "Disconnect cleanly");
      assertThat(page.locator(".wire")).containsText("Sensor → BrokerDISCONNECT");
      assertThat(broker).not().containsText("Last will stored");
      shows(visitor, "phone", "online", "offline", "online");

      press(
          visitor,
          "Next lesson",
          "Connect and subscribe",
          "Switch the phone off",
          "Publish three messages");
      shows(visitor, "broker", "1", "2", "3");
      press(visitor, "Switch the phone on");
      shows(visitor, "phone", "1", "2", "3");
      assertThat(broker).not().containsText("waiting");

      visitor.switchTo("/");
      awaitCount(api, "clients?filter=learn-", 0);
      awaitCount(api, "devices?filter=learn-", 0);
    }
  }

  @Test
  @Tag("release")
  void a_cluster_shows_the_will_and_keeps_no_session_of_the_unplugged_sensor(@TempDir Path data) {
    try (var cluster = new LoopbackCluster(data);
        Api api = Api.ready(cluster.node("n2"));
        Visitor visitor = Visitor.of(cluster.node("n2")).signedIn()) {
      press(
          visitor.switchTo("/learn?tab=will"),
          "Let the phone watch the sensor",
          "Connect the sensor with a will");
      assertThat(visitor.page().locator(".actor-broker")).containsText("Last will stored");

      press(visitor, "Pull the plug");

      shows(visitor, "phone", "online", "offline");
      visitor.switchTo("/connect");
      awaitCount(api, "clients?filter=learn-", 0);
    }
  }

  @Test
  @Tag("release")
  void two_students_are_isolated_and_leaving_removes_only_that_students_data() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor ann = Visitor.of(relais).signedIn();
        Visitor bob = Visitor.of(relais).signedIn()) {
      press(ann.switchTo("/learn?tab=retained"), "Publish 20 and retain it");
      press(
          bob.switchTo("/learn?tab=retained"),
          "Publish 20 and retain it",
          "Publish 21 and retain it");
      shows(bob, "broker", "21");
      shows(ann, "broker", "20");

      bob.switchTo("/");

      awaitCount(api, "retained?filter=learn/%23", 1);
      awaitCount(api, "clients?filter=learn-", 1);
    }
  }

  @Test
  void a_lesson_needs_a_user_and_a_rule_like_any_device() {
    try (var relais = EmbeddedRelais.start("listeners.1.allow-anonymous=false");
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      api.post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'anns password'}"))
          .is(201);
      allowOnly(api, "plant/#");
      Page page = visitor.switchTo("/learn?tab=retained").page();

      press(visitor, "Publish 20 and retain it");
      assertThat(page.locator("main")).containsText("The broker refused the login");
      page.getByLabel("MQTT user").fill("ann");
      page.getByLabel("MQTT password").fill("anns password");
      press(visitor, "Try again");
      assertThat(page.locator("main")).containsText("The access rules do not allow this");
      assertThat(api.get("/api/v1/retained?filter=learn/%23").get("items")).isEmpty();
      allowOnly(api, "learn/#");
      press(visitor, "Try again");

      shows(visitor, "broker", "20");
      assertThat(page.locator(".wire-bytes").first()).containsText("hidden");
    }
  }

  @Test
  void the_sample_home_is_marked_and_one_click_removes_it_and_nothing_else() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      press(visitor, "Start the sample home");
      MqttSocket real = relais.clients().open(MQTT_5);
      real.connect("sample-counter");
      real.publishRetained("sample/count", "7", 1);
      awaitCount(api, "clients?filter=sample-", 10);
      page.locator("main .notice").getByText("Topics").click();
      assertThat(page.locator(".topics-panel .chart").first()).isVisible();
      assertThat(page.locator("main")).containsText("The sample home is running in this tab");
      visitor.switchTo("/devices").page().getByText("Sample plug").click();
      page.locator("[role=switch]").click();
      visitor.button("Confirm and send").click();
      assertThat(page.locator(".home-value")).hasText(new String[] {"Off", "0 W"});

      press(visitor, "Remove sample home");
      visitor.dialog().getByText("Remove", new Locator.GetByTextOptions().setExact(true)).click();

      awaitCount(api, "discovery/devices", 0);
      awaitCount(api, "clients?filter=sample-", 1);
      awaitCount(api, "devices?filter=sample-", 1);
      awaitCount(api, "retained?filter=sample/%23", 1);
      assertThat(page.locator("main")).not().containsText("living-room");
      real.expectSilence();
    }
  }

  /// Simulates a dashboard that is opened through an SSH tunnel. The browser then looks for the
  /// MQTT listener's port on the user's own machine, where a different broker may be running.
  @Test
  void lessons_and_the_sample_home_use_the_dashboard_port_if_the_listener_port_is_another_broker() {
    try (var relais = EmbeddedRelais.start("node.id=server");
        var laptop = EmbeddedRelais.start("node.id=laptop");
        Api api = Api.ready(relais);
        Visitor visitor =
            Visitor.of(relais).expecting(fault -> fault.contains("WebSocket connection"))) {
      api.post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'anns password'}"))
          .is(201);
      Page page = visitor.page();
      String listeners =
          api.get("/api/v1/listeners")
              .body()
              .replace(":" + relais.webSocket().getPort(), ":" + laptop.webSocket().getPort());
      page.route(
          "**/api/v1/listeners*",
          route -> route.fulfill(new Route.FulfillOptions().setBody(listeners)));

      press(visitor.signedIn().switchTo("/learn?tab=retained"), "Publish 20 and retain it");
      assertThat(page.locator("main")).containsText("The broker refused the login");
      page.getByLabel("MQTT user").fill("ann");
      page.getByLabel("MQTT password").fill("anns password");
      press(visitor, "Try again");
      shows(visitor, "broker", "20");

      press(visitor.switchTo("/connect"), "Start the sample home");
      awaitCount(api, "clients?filter=sample-", 9);
      awaitCount(api, "clients?filter=learn-", 0);
    }
  }

  @Test
  void without_a_websocket_listener_a_lesson_says_what_to_add() {
    try (var relais = EmbeddedRelais.start("listeners.1.transport=tcp");
        Api _ = Api.ready(relais);
        Visitor visitor =
            Visitor.of(relais)
                .expecting(fault -> fault.contains("WebSocket connection"))
                .signedIn()) {
      press(visitor.switchTo("/learn"), "Connect both devices");

      assertThat(visitor.page().locator("main")).containsText("transport: websocket");
    }
  }

  @Test
  void the_menu_leads_to_code_snippets_that_work_unchanged(@TempDir Path folder)
      throws IOException {
    try (var relais = EmbeddedRelais.start("listeners.0.allow-anonymous=false");
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      api.post("/api/v1/users", Api.json("{'username': 'USER', 'password': 'PASSWORD'}")).is(201);
      Page page = visitor.page();
      assertThat(visitor.button("System")).isInViewport();
      assertThat(page.locator("nav").getByText("Listeners")).isHidden();
      press(visitor, "Management");
      page.locator("nav").getByText("Listeners").click();
      assertThat(page.locator("main"))
          .containsText("ws://127.0.0.1:" + relais.webSocket().getPort() + "/mqtt");
      page.locator("main").getByText("Connect a device").click();
      String subscribe = page.getByLabel("mosquitto 1").textContent();
      String publish = page.getByLabel("mosquitto 2").textContent();
      assertThat(page.locator("main")).containsText("relais start --lan");
      String python =
          visitor.switchTo("/connect?tab=python").page().getByLabel("Python 1").textContent();

      Path mosquittoOutput = run(relais, folder, "sh", "exec " + subscribe);
      awaitCount(api, "subscriptions", 1);
      Path pythonOutput = run(relais, folder, "/usr/bin/python3", requireNonNull(python));
      awaitCount(api, "subscriptions", 2);
      run(relais, folder, "sh", "exec " + publish);

      String line = "home/kitchen/temperature 21.5\n";
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  mosquittoOutput.toFile().length() >= 2L * line.length()
                      && pythonOutput.toFile().length() >= line.length());
      assertThat(mosquittoOutput).content().isEqualTo(line + line);
      assertThat(pythonOutput).content().isEqualTo(line);
    }
  }

  static void press(Visitor visitor, String... buttons) {
    List.of(buttons).forEach(name -> visitor.button(name).click());
  }

  static void shows(Visitor visitor, String actor, String... values) {
    assertThat(visitor.page().locator(".actor-" + actor + " .message-value")).hasText(values);
  }

  private static void awaitCount(Api api, String list, int count) {
    await()
        .atMost(TIMEOUT)
        .until(() -> api.get("/api/v1/" + list).is(200).get("items").size() == count);
  }

  private static void allowOnly(Api api, String filter) {
    api.put(
            "/api/v1/authorization/rules",
            Api.json("[{'effect': 'allow', 'filter': '" + filter + "'}]"))
        .is(204);
  }

  /// Starts a program and returns the file that receives its output. The program is killed when the
  /// node is closed.
  private static Path run(EmbeddedRelais relais, Path folder, String interpreter, String code)
      throws IOException {
    Path output = Files.createTempFile(folder, "output", ".txt");
    Process process =
        new ProcessBuilder(interpreter, "-c", code)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    relais.<AutoCloseable>closing(process::destroyForcibly);
    return output;
  }
}
