package io.relais.systemtests.home;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A single node or a cluster, in real processes, that sends its notifications to a fake ntfy.
///
/// Owner: one thread at a time. Limits: ten calls of [#awaitQuiet], which is a channel's burst.
final class AlarmSite {
  /// The `relais` command of an earlier build, if the test was given one.
  static final @Nullable Path PREVIOUS =
      Optional.ofNullable(System.getProperty("relais.previous")).map(Path::of).orElse(null);

  private static final String MARKER = "marker";

  private final ProcessCluster nodes;
  private final FakeHttpServer services;
  private final List<String> names;
  private Map<String, String> environment = Map.of();
  private long clockOffsetSeconds;
  private int markers;

  /// @param services a server without handlers, which becomes ntfy and the `web` sink
  AlarmSite(ProcessCluster nodes, FakeHttpServer services, int size) {
    this.nodes = nodes;
    this.services = services;
    names = IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
    services.on("/points", _ -> new Response(204));
    services.on(
        "/ntfy/",
        request ->
            new Response(
                200,
                json(
                    "{'event': 'message', 'topic': '%s'}".formatted(request.path().substring(6)))));
  }

  /// Gives the nodes a system clock that [#stepClock] can change. Call it before [#start].
  void fakeClock() throws IOException {
    writeClock();
    environment =
        Map.of(
            // the dynamic loader expands $LIB to the library directory
            "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
            "FAKETIME_TIMESTAMP_FILE", nodes.home().resolve("clock").toString(),
            "FAKETIME_CACHE_DURATION", "1",
            "FAKETIME_DONT_FAKE_MONOTONIC", "1",
            "FAKETIME_FORCE_MONOTONIC_FIX", "0",
            "NO_FAKE_STAT", "1");
  }

  /// @param build the `relais` command of another build, or null for this build
  void start(@Nullable Path build) {
    nodes.useBuild(build);
    names.forEach(this::launch);
    names.forEach(nodes::awaitReady);
    String sink =
        "{'changes': {'telemetry.sinks.web': {'type': 'http', 'url': '%s/points'}}}"
            .formatted(services.url());
    send("PATCH", "configuration", sink).is(200);
    addChannel(MARKER);
    put(
        "rules/marker",
        """
        {'filter': 'marker/{number}',
         'alarms': [{'name': 'marker', 'field': 'value', 'above': 0, 'channels': ['marker']}]}
        """);
  }

  private void launch(String name) {
    nodes.launch(
        name,
        environment,
        isCluster() ? List.of(nodes.members(names.toArray(String[]::new))) : List.of());
  }

  boolean isCluster() {
    return names.size() > 1;
  }

  List<String> names() {
    return names;
  }

  Api api() {
    return nodes.api(names.getFirst());
  }

  void addChannel(String name) {
    put(
        "channels/" + name,
        "{'type': 'ntfy', 'url': '%s/ntfy', 'to': '%s'}".formatted(services.url(), name));
  }

  void put(String path, String body) {
    send("PUT", path, body).is(204);
  }

  /// Repeats the request after a server error, because a cluster can be electing a leader.
  private Api.Answer send(String method, String path, String body) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(
            () -> api().send(method, "/api/v1/" + path, json(body)),
            answer -> answer.status() < 500);
  }

  /// Publishes at QoS 1, and returns as soon as the last reading is acknowledged.
  ///
  /// @param readings the payload for each topic
  void publish(String node, Map<String, String> readings) {
    soon(
        () -> {
          MqttSocket probe = nodes.connect(node, "probes", options -> options);
          readings.forEach((topic, payload) -> probe.publish(topic, payload, 1));
        });
  }

  /// The notifications so far, without those of [#awaitQuiet]. A message can combine several.
  List<String> notifications() {
    return allNotifications().stream().filter(line -> !line.startsWith(MARKER)).toList();
  }

  private List<String> allNotifications() {
    return services.requests().stream()
        .filter(request -> request.path().startsWith("/ntfy/"))
        .flatMap(request -> request.body().lines())
        .toList();
  }

  /// The titles of the active alarms on values, without those of [#awaitQuiet].
  List<String> activeAlarms() {
    return api()
        .get("/api/v1/alarms")
        .is(200)
        .get("items")
        .valueStream()
        .filter(alarm -> alarm.get("name").asString().startsWith("value-"))
        .map(alarm -> alarm.at("/watch/title").asString(alarm.get("subject").asString()))
        .filter(title -> !title.startsWith(MARKER))
        .toList();
  }

  /// Raises a further alarm and waits for its notification. By then, the leader has checked the
  /// alarms again, and has removed the notifications that were delivered before from its queue.
  void awaitQuiet() {
    int number = ++markers;
    publish(names.getFirst(), Map.of("marker/" + number, "1"));
    soon(() -> assertThat(allNotifications()).contains("marker (%d): 1".formatted(number)));
  }

  String leader() {
    if (!isCluster()) {
      return names.getFirst();
    }
    return await()
        .pollInSameThread()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(AssertionError.class)
        .until(this::findLeader, Optional::isPresent)
        .orElseThrow();
  }

  private Optional<String> findLeader() {
    Map<String, String> roles = nodes.status(names.getFirst(), "role");
    return names.stream().filter(name -> "leader".equals(roles.get(name))).findFirst();
  }

  void transferLeadership() {
    String next = names.get((names.indexOf(leader()) + 1) % names.size());
    String body = json("{'node': '%s'}".formatted(next));
    soon(() -> api().post("/api/v1/cluster/transfer", body).is(200));
  }

  void killAndStart(String name) {
    nodes.kill(name);
    launch(name);
    nodes.awaitReady(name);
  }

  /// @param build the `relais` command of another build, or null for this build
  void restart(String name, @Nullable Path build) {
    nodes.stop(name);
    nodes.node(name).process().awaitEnd(TIMEOUT);
    nodes.useBuild(build);
    launch(name);
    nodes.awaitReady(name);
  }

  /// Steps the clocks of all nodes, at most once in each direction.
  void stepClock(Duration step) throws IOException {
    clockOffsetSeconds += step.toSeconds();
    writeClock();
    String line = "The system clock has moved " + (step.isNegative() ? "back" : "forward");
    for (String name : names) {
      soon(() -> assertThat(nodes.node(name).output()).contains(line));
    }
  }

  private void writeClock() throws IOException {
    Path next =
        Files.writeString(nodes.home().resolve("next"), "%+d".formatted(clockOffsetSeconds));
    Files.move(next, nodes.home().resolve("clock"), ATOMIC_MOVE);
  }
}
