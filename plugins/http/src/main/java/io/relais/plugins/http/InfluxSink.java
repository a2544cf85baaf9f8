package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.http.Requests;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import io.relais.telemetry.sink.Sieve;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Writes points to InfluxDB. A repeated point overwrites itself there.
///
/// If a field has the wrong type, InfluxDB drops the whole point and stores the other points. The
/// sink then sends the points again without that field. It remembers no types, because they can
/// differ from one shard to the next.
///
/// Owner: the thread of its follower. Limits: repeats a request 16 times for fields of wrong types.
final class InfluxSink implements Sink {
  private static final int REPEATS_MAX = 16;

  /// Version 3 answers only once a second, so it gets larger requests.
  private static final int BODY_BYTES_3 = 8_000_000;

  private static final String TEXT = "text/plain; charset=utf-8";
  private static final Pattern DROPPED =
      Pattern.compile(" dropped=([1-9]\\d{0,8})(?: for database: [^=]*)?$");
  private static final Pattern CONFLICT =
      Pattern.compile(
          "input field \"(.{1,1000}?)\" on measurement \"[^\"]*\" is type (float|string)");
  private static final Pattern CONFLICT_3 =
      Pattern.compile(
          "for column '(.{1,1000}?)', expected \\S+, got iox::column_type::field::(float|string)");

  /// A field, and the type that InfluxDB does not accept for it.
  private record Conflict(String field, boolean text) {}

  /// An answer that says how many points were dropped. The others are stored.
  private record Partial(int dropped, Set<Conflict> conflicts, String message) {}

  private final InfluxSinkSettings destination;
  private final Requests requests;
  private final Sieve<Point> sieve;
  private final String root;
  private final URI writeUrl;
  private boolean checked; // during this batch

  InfluxSink(InfluxSinkSettings destination) {
    this.destination = destination;
    sieve = Sieve.ofPoints(destination.version() == 3 ? BODY_BYTES_3 : Requests.BODY_BYTES);
    requests = new Requests(destination.endpoint());
    root = destination.endpoint().url().toString().replaceFirst("/$", "");
    String database = URLEncoder.encode(destination.target(), UTF_8);
    String path =
        switch (destination.version()) {
          case 1 -> "/write?db=%s&precision=ns".formatted(database);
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
    Sieve.write(sieve, batch, part -> send(batch.measurement(), part), rejections);
  }

  private Sieve.Outcome send(String measurement, List<Point> points)
      throws IOException, InterruptedException {
    Set<Conflict> conflicts = new HashSet<>();
    List<Point> rest = points;
    int incomplete = 0;
    int dropped = 0; // by the worst request
    String reason = "";
    for (int repeats = 0; !rest.isEmpty(); repeats++) {
      Requests.Answer answer = post(Lines.of(measurement, rest));
      if (answer.isSuccess()) {
        break;
      }
      if (!answer.isRefusal()) {
        throw new IOException(requests.describe(answer));
      }
      Partial partial = partial(answer);
      if (partial == null) {
        return refused(answer);
      }
      reason = "InfluxDB: " + requests.quote(partial.message());
      dropped = Math.max(dropped, partial.dropped());
      if (partial.conflicts().isEmpty()) {
        return repeats == 0 && partial.dropped() >= points.size()
            ? new Sieve.RefusedEach(reason)
            : new Sieve.Stored(incomplete + partial.dropped(), reason);
      }
      if (repeats == REPEATS_MAX || !conflicts.addAll(partial.conflicts())) {
        break;
      }
      rest = new ArrayList<>();
      incomplete = 0;
      for (Point point : points) {
        List<Field> fields = fieldsWithout(conflicts, point);
        incomplete += fields.size() < point.fields().size() ? 1 : 0;
        if (!fields.isEmpty()) {
          rest.add(new Point(point.timeNanos(), point.tags(), fields));
        }
      }
    }
    return rest.isEmpty() && dropped >= points.size()
        ? new Sieve.RefusedEach(reason)
        : new Sieve.Stored(Math.max(incomplete, dropped), reason);
  }

  private Requests.Answer post(byte[] lines) throws IOException, InterruptedException {
    Requests.Answer answer = requests.post(writeUrl, TEXT, lines);
    if (destination.version() == 1
        && answer.status() == 404
        && answer.message().startsWith("database not found")) {
      createDatabase();
      return requests.post(writeUrl, TEXT, lines);
    }
    return answer;
  }

  private void createDatabase() throws IOException, InterruptedException {
    String name = destination.target().replace("\\", "\\\\").replace("\"", "\\\"");
    String form = "q=" + URLEncoder.encode("CREATE DATABASE \"" + name + "\"", UTF_8);
    Requests.Answer answer =
        requests.post(
            URI.create(root + "/query"), "application/x-www-form-urlencoded", form.getBytes(UTF_8));
    String error =
        answer.isSuccess()
            ? requests.quote(answer.json().at("/results/0/error").asString(""))
            : requests.describe(answer);
    if (!error.isEmpty()) {
      throw new IOException(
          "The database '%s' does not exist, and Relais cannot create it: %s"
              .formatted(destination.target(), error));
    }
  }

  private static @Nullable Partial partial(Requests.Answer answer) {
    String message = answer.message();
    if (!message.contains("partial write")) {
      return null;
    }
    Set<Conflict> conflicts = new HashSet<>();
    JsonNode lines = answer.json().path("data");
    if (lines.isArray() && !lines.isEmpty()) {
      for (JsonNode line : lines) {
        message = line.path("error_message").asString("");
        collect(CONFLICT_3.matcher(message), conflicts);
      }
      return new Partial(lines.size(), conflicts, message);
    }
    Matcher dropped = DROPPED.matcher(message);
    if (!dropped.find()) {
      return null;
    }
    collect(CONFLICT.matcher(message), conflicts);
    return new Partial(Integer.parseInt(dropped.group(1)), conflicts, message);
  }

  private static void collect(Matcher conflict, Set<Conflict> conflicts) {
    if (conflict.find()) {
      conflicts.add(new Conflict(conflict.group(1), conflict.group(2).equals("string")));
    }
  }

  private static List<Field> fieldsWithout(Set<Conflict> conflicts, Point point) {
    return point.fields().stream()
        .filter(
            field ->
                !conflicts.contains(new Conflict(Lines.name(point, field), field.text() != null)))
        .toList();
  }

  private Sieve.Refused refused(Requests.Answer answer) throws IOException, InterruptedException {
    var refused = new Sieve.Refused(requests.describe(answer), answer.isTooLarge());
    if (!checked) {
      check();
      checked = true;
    }
    return refused;
  }

  /// Writes no lines. If even that fails, the points are not at fault and must not be dropped.
  void check() throws IOException, InterruptedException {
    Requests.Answer answer = post(new byte[0]);
    // Versions 2 and 3 can complain about the empty body after they have checked everything else.
    boolean onlyEmpty =
        answer.status() == 400
            && (answer.body().contains("requires points")
                || answer.body().contains("write was empty"));
    if (!answer.isSuccess() && !onlyEmpty) {
      throw new IOException(requests.describe(answer));
    }
  }

  @Override
  public void close() {
    requests.close();
  }
}
