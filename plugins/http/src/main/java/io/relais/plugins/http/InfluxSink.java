package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.HttpSender;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes points to InfluxDB, where a resent point simply overwrites the earlier copy.
///
/// If a field has the wrong type, InfluxDB drops the whole point and stores the other points. The
/// sink then learns the field's type from the error, and resends the points. It reports any other
/// partial write as a refusal, so that the bisector finds the dropped points.
///
/// Owner: its follower's thread. Limits: up to [#REPEATS_MAX] resends, because a response may name
/// only one field.
final class InfluxSink implements Sink {
  private static final int REPEATS_MAX = 200;
  private static final int MEASUREMENTS_MAX = 10_000;
  // the tag that holds each point's measurement name, in batches of points that InfluxDB clients
  // wrote to Relais (`Batch.isOfDatabase`)
  private static final String MEASUREMENT_TAG = "_measurement";

  /// InfluxDB 3 responds only once per second, so it is sent larger requests.
  private static final int BODY_BYTES_3 = 8_000_000;

  private static final String TEXT = "text/plain; charset=utf-8";
  private static final Pattern DROPPED =
      Pattern.compile(" dropped=([1-9]\\d{0,8})(?: for database: [^=]*)?$");

  /// A partial write response, which says how many points were dropped. The other points were
  /// stored.
  private record Partial(int dropped, boolean hasTaught, String message) {}

  private final InfluxSinkSettings destination;
  private final HttpSender requests;
  private final PartialWrites partialWrites = new PartialWrites();
  private final Bisector<Point> bisector;
  private final String root;
  private final URI writeUrl;
  private final Map<String, FieldTypes> types = new HashMap<>(); // by measurement
  private boolean checked; // whether `check` has already succeeded during this batch

  InfluxSink(InfluxSinkSettings destination) {
    this.destination = destination;
    bisector =
        new Bisector<>(
            destination.version() == 3 ? BODY_BYTES_3 : HttpSender.BODY_BYTES,
            Lines::estimatedBytes,
            partialWrites::shape);
    requests = Toolkit.get().http(destination.endpoint());
    root = destination.endpoint().url().toString().replaceFirst("/$", "");
    String database = URLEncoder.encode(destination.target(), UTF_8);
    String path =
        switch (destination.version()) {
          case 1 ->
              "/write?db=%s&precision=ns".formatted(database)
                  + (destination.retentionPolicy() == null
                      ? ""
                      : "&rp=" + URLEncoder.encode(destination.retentionPolicy(), UTF_8));
          case 2 ->
              "/api/v2/write?org=%s&bucket=%s&precision=ns"
                  .formatted(
                      URLEncoder.encode(Objects.requireNonNull(destination.org()), UTF_8),
                      database);
          default ->
              "/api/v3/write_lp?db=%s&precision=nanosecond&accept_partial=true".formatted(database);
        };
    writeUrl = URI.create(root + path);
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    checked = false;
    if (batch.isOfDatabase()) {
      write(batch, this::sendByMeasurement, rejections);
      return;
    }
    String measurement = destination.measurement().replace("{rule}", batch.measurement());
    FieldTypes known = types.computeIfAbsent(measurement, unused -> new FieldTypes());
    String separator = destination.separator();
    known.expect(PlainNames.of(batch.points(), separator));
    write(batch, part -> send(measurement, PlainNames.of(part, separator), known), rejections);
  }

  private void write(Batch batch, Bisector.Attempt<Point> attempt, Rejections rejections)
      throws IOException, InterruptedException {
    Bisector.writePoints(
        bisector,
        batch,
        part -> partialWrites.refuseIfPartial(part, attempt.send(part)),
        rejections);
  }

  /// Sends points that InfluxDB clients wrote to Relais. The points are grouped by the measurement
  /// in their `_measurement` tag, because each measurement has its own field types.
  private Bisector.Outcome sendByMeasurement(List<Point> points)
      throws IOException, InterruptedException {
    Map<String, List<Point>> byMeasurement = new LinkedHashMap<>();
    for (Point point : PlainNames.of(points, destination.separator())) {
      SortedMap<String, String> tags = new TreeMap<>(point.tags());
      String name =
          destination.measurement().replace("{rule}", requireNonNull(tags.remove(MEASUREMENT_TAG)));
      byMeasurement
          .computeIfAbsent(name, unused -> new ArrayList<>())
          .add(new Point(point.timeNanos(), tags, point.fields()));
    }
    if (types.size() > MEASUREMENTS_MAX) {
      types.clear();
    }
    Bisector.Stored total = Bisector.Stored.ALL;
    for (Map.Entry<String, List<Point>> group : byMeasurement.entrySet()) {
      FieldTypes known = types.computeIfAbsent(group.getKey(), unused -> new FieldTypes());
      known.expect(group.getValue());
      switch (send(group.getKey(), group.getValue(), known)) {
        case Bisector.Stored(int rejected, String reason) -> {
          if (rejected > 0) {
            total = new Bisector.Stored(total.rejected() + rejected, reason);
          }
        }
        case Bisector.Refused refused -> {
          return refused;
        }
      }
    }
    return total;
  }

  private Bisector.Outcome send(String measurement, List<Point> points, FieldTypes known)
      throws IOException, InterruptedException {
    Set<String> reasons = new HashSet<>();
    for (int repeats = 0; ; repeats++) {
      HttpSender.Response response = post(Lines.of(measurement, points, known));
      if (response.isSuccess()) {
        return new Bisector.Stored(0, "");
      }
      if (!response.isRefusal()) {
        throw response.failure(requests.describe(response));
      }
      Partial partial = partial(response, known);
      if (partial == null) {
        return refused(response);
      }
      String reason = "InfluxDB: " + requests.quote(partial.message());
      if (!partial.hasTaught()) {
        return new Bisector.Stored(Math.min(partial.dropped(), points.size()), reason);
      }
      if (repeats == REPEATS_MAX || !reasons.add(reason)) {
        // Resending does not help, which can happen if a field has different types in two InfluxDB
        // shards. Report a refusal, so that the caller splits the points and retries each half.
        return new Bisector.Refused(reason, Bisector.Fault.SOME_ITEMS);
      }
    }
  }

  private HttpSender.Response post(byte[] lines) throws IOException, InterruptedException {
    HttpSender.Response response = requests.post(writeUrl, TEXT, lines);
    if (destination.version() == 1
        && response.status() == 404
        && response.message().startsWith("database not found")) {
      createDatabase();
      return requests.post(writeUrl, TEXT, lines);
    }
    return response;
  }

  private void createDatabase() throws IOException, InterruptedException {
    String name = destination.target().replace("\\", "\\\\").replace("\"", "\\\"");
    String form = "q=" + URLEncoder.encode("CREATE DATABASE \"" + name + "\"", UTF_8);
    HttpSender.Response response =
        requests.post(
            URI.create(root + "/query"), "application/x-www-form-urlencoded", form.getBytes(UTF_8));
    String error =
        response.isSuccess()
            ? requests.quote(response.text("/results/0/error"))
            : requests.describe(response);
    if (!error.isEmpty()) {
      throw new IOException(
          "The database '%s' does not exist, and Relais cannot create it: %s"
              .formatted(destination.target(), error));
    }
  }

  private static @Nullable Partial partial(HttpSender.Response response, FieldTypes known) {
    String message = response.message();
    if (!message.contains("partial write")) {
      return null;
    }
    boolean hasTaught = false;
    int lines = response.length("/data");
    if (lines > 0) {
      for (int i = 0; i < lines; i++) {
        message = response.text("/data/" + i + "/error_message");
        hasTaught |= known.learn(message);
      }
      return new Partial(lines, hasTaught, message);
    }
    Matcher dropped = DROPPED.matcher(message);
    if (!dropped.find()) {
      return null;
    }

    return new Partial(Integer.parseInt(dropped.group(1)), known.learn(message), message);
  }

  private Bisector.Outcome refused(HttpSender.Response response)
      throws IOException, InterruptedException {
    Bisector.Outcome refused = response.outcome(requests::describe);
    if (!checked) {
      check();
      checked = true;
    }
    return refused;
  }

  /// Sends an empty write, and throws if that fails. In that case, the points are not at fault and
  /// must not be dropped.
  void check() throws IOException, InterruptedException {
    HttpSender.Response response = post(new byte[0]);
    // InfluxDB 2 and 3 can reject the empty body, but only after they have checked everything else.
    // So this error counts as success.
    boolean onlyEmpty =
        response.status() == 400
            && (response.body().contains("requires points")
                || response.body().contains("write was empty"));
    if (!response.isSuccess() && !onlyEmpty) {
      throw response.failure(requests.describe(response));
    }
  }

  @Override
  public void close() {
    requests.close();
  }
}
