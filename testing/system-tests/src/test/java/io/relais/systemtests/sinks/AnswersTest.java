package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how sinks handle a server's responses. A stub simulates an HTTP service, and InfluxDB 2
/// and 3 as their documentation describes them.
class AnswersTest {
  private static final String TOKEN = "hunter2";

  private static final Response OK = new Response(204);

  @AutoClose private final FakeHttpServer server = new FakeHttpServer();
  private final List<String> accepted = new CopyOnWriteArrayList<>();
  private final List<Writing> opened = new ArrayList<>();

  @AfterEach
  void stop() {
    opened.forEach(Writing::close);
  }

  private Writing sink(String kind, Function<String, Response> responder) {
    server.on(
        "/",
        request -> {
          Response response = responder.apply(request.body());
          if (response.equals(OK)) {
            accepted.add(request.body());
          }
          return new Response(response.status(), response.body(), Map.of("Location", "/elsewhere"));
        });
    opened.add(new Writing(destination(kind, server.port(), Writing.TIMEOUT)));
    return opened.getLast();
  }

  private static Sink.Settings destination(String kind, int port, Duration timeout) {
    String url = "url=http://127.0.0.1:" + port + "/base/";
    String token = "token=" + TOKEN;
    return switch (kind) {
      case "http" -> Writing.configured(timeout, "type=http", url, token);
      case "influxdb2" ->
          Writing.configured(
              timeout, "type=influxdb", url, token, "version=2", "bucket=a&b", "org=acme");
      case "influxdb3" ->
          Writing.configured(timeout, "type=influxdb", url, token, "version=3", "database=plant");
      default ->
          Writing.configured(
              timeout,
              "type=postgresql",
              "url=postgresql://127.0.0.1:" + port,
              "database=plant",
              "username=relais",
              "password=" + TOKEN);
    };
  }

  private int acceptedPoints() {
    return accepted.stream().mapToInt(body -> body.split("device", -1).length - 1).sum();
  }

  @Test
  void a_service_gets_json_and_no_empty_batches() throws Exception {
    Writing sink = sink("http", _ -> OK);

    sink.write("plant");
    sink.write("plant", point(1, "a", Field.of("t", 21.5), Field.of("state", "on")));

    assertThat(accepted)
        .containsExactly(
            """
        {"measurement":"plant","points":[{"time":"2025-06-15T15:06:40.000000001Z",\
        "tags":{"device":"a"},"fields":{"t":21.5,"state":"on"}}]}""");
    assertThat(server.requests().getFirst().headers().get("Authorization"))
        .containsExactly("Bearer " + TOKEN);
    assertThat(server.requests().getFirst().headers().get("Content-Type"))
        .containsExactly("application/json");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "influxdb2"})
  void no_point_is_dropped_if_the_server_refuses_everything(String kind) {
    var status = new AtomicInteger();
    Writing sink =
        sink(kind, _ -> new Response(status.get(), "{\"message\":\"not\\nwith " + TOKEN + "\"}"));

    for (int code : List.of(301, 307, 400, 401, 403, 404, 405, 413, 422, 429, 500, 503)) {
      status.set(code);
      assertThatThrownBy(() -> sink.write("plant", Writing.numbered("a", 10)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("responded with " + code + ": not with (secret)");
    }

    assertThat(sink.rejected).isZero();
    assertThat(server.requests())
        .allMatch(request -> request.uri().toString().startsWith("/base/"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "influxdb2"})
  void a_request_that_is_too_large_is_split(String kind) throws Exception {
    Writing sink = sink(kind, body -> body.length() > 5000 ? new Response(413) : OK);
    List<Point> points = new ArrayList<>(Writing.numbered("a", 500));
    points.add(7, point(0, "a", Field.of("text", "x".repeat(6000))));

    sink.write("plant", points);

    assertThat(acceptedPoints()).isEqualTo(500);
    assertThat(sink.rejected).isEqualTo(1);
  }

  @Test
  void a_device_with_only_bad_points_costs_few_requests_and_no_good_point() throws Exception {
    Writing sink = sink("http", body -> body.contains("bad") ? new Response(400) : OK);

    sink.write(
        "plant",
        IntStream.range(0, 5000)
            .mapToObj(i -> point(i, i % 2 == 0 ? "bad" : "d" + i % 20, Field.of("n", i)))
            .toList());

    assertThat(acceptedPoints()).isEqualTo(2500);
    assertThat(sink.rejected).isEqualTo(2500);
    assertThat(server.requests().size()).isLessThan(100);
  }

  @Test
  void influxdb_2_gets_a_point_again_with_the_conflicting_field_renamed() throws Exception {
    var conflict =
        new Response(
            422,
            """
        {"code":"unprocessable entity","message":"failure writing points to database: partial write: \
        field type conflict: input field \\"t\\" on measurement \\"plant\\" is type string, \
        already exists as type float dropped=1"}""");

    assertThatConflictIsResolved(
        "influxdb2", conflict, "/base/api/v2/write?org=acme&bucket=a%26b&precision=ns");
  }

  @Test
  void influxdb_3_gets_a_point_again_with_the_conflicting_field_renamed() throws Exception {
    var conflict =
        new Response(
            400,
            """
        {"error":"partial write of line protocol occurred","data":[{"line_number":1,\
        "error_message":"invalid column type for column 't', \
        expected iox::column_type::field::float, got iox::column_type::field::string"}]}""");

    assertThatConflictIsResolved(
        "influxdb3",
        conflict,
        "/base/api/v3/write_lp?db=plant&precision=nanosecond&accept_partial=true");
  }

  @Test
  void a_line_that_influxdb_3_drops_is_refused() throws Exception {
    var partial =
        new Response(
            400,
            """
        {"error":"partial write of line protocol occurred","data":[{"line_number":4,\
        "error_message":"too many columns"}]}""");
    Writing sink = sink("influxdb3", body -> body.contains("n=3.0") ? partial : OK);
    List<Point> points = Writing.numbered("a", 10);

    sink.write("plant", points);

    assertThat(acceptedPoints()).isEqualTo(9);
    assertThat(sink.refused).containsExactly(points.get(3));
    assertThat(sink.reason).isEqualTo("InfluxDB: too many columns");
  }

  private void assertThatConflictIsResolved(String kind, Response conflict, String target)
      throws Exception {
    Writing sink = sink(kind, body -> body.contains(" t=") ? conflict : OK);

    sink.write("plant", point(1, "a", Field.of("t", "broken"), Field.of("n", 1)));

    assertThat(accepted)
        .containsExactly("plant,device=a t_text=\"broken\",n=1.0 1750000000000000001\n");
    assertThat(server.requests())
        .map(request -> request.uri().toString())
        .containsExactly(target, target);
    assertThat(sink.rejected).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "influxdb2, {\"message\":\"writing requires points\"}",
    "influxdb3, {\"error\":\"incoming write was empty\"}",
    "influxdb3, incoming write was empty"
  })
  void influxdb_may_complain_about_an_empty_request(String kind, String complaint)
      throws Exception {
    Writing sink =
        sink(
            kind,
            body ->
                body.isEmpty()
                    ? new Response(400, complaint)
                    : body.contains("n=3.0") ? new Response(400) : OK);

    sink.write("plant", Writing.numbered("a", 10));

    assertThat(acceptedPoints()).isEqualTo(9);
    assertThat(sink.rejected).isEqualTo(1);
  }

  @Test
  void an_endless_response_is_cut_off() {
    server.onExchange(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(500, 0);
          while (true) {
            exchange.getResponseBody().write(new byte[65_536]);
          }
        });

    assertThatThrownBy(destination("http", server.port(), Writing.TIMEOUT)::test)
        .hasMessageContaining("responded with 500");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "postgresql"})
  void a_silent_server_causes_a_timeout(String kind) throws Exception {
    try (var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Sink.Settings destination = destination(kind, silent.getLocalPort(), Duration.ofMillis(200));

      assertThatThrownBy(destination::test)
          .isInstanceOf(IOException.class)
          .hasMessageFindingMatch("did not respond (within 200 ms|in time)");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "postgresql"})
  void an_interrupt_ends_the_wait_and_the_connection(String kind) throws Exception {
    try (var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(60_000);
      var waiting =
          new FutureTask<>(destination(kind, silent.getLocalPort(), Duration.ofMinutes(5))::test);
      Thread thread = Thread.ofPlatform().start(waiting);
      try (Socket socket = silent.accept()) {
        socket.setSoTimeout(60_000);
        assertThat(socket.getInputStream().read()).isNotNegative();

        thread.interrupt();

        assertThatThrownBy(() -> waiting.get(1, TimeUnit.MINUTES))
            .hasCauseInstanceOf(InterruptedException.class);
        assertThatCode(socket.getInputStream()::readAllBytes).doesNotThrowAnyException();
      }
    }
  }
}
