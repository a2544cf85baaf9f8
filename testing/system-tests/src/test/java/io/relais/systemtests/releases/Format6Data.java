package io.relais.systemtests.releases;

import static java.util.stream.Collectors.joining;

import io.relais.systemtests.api.Api;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The part of a release's recorded test data ([Sample]) that needs version 6 of the cluster's data
/// format: a data rule with `database: true`, which receives points through the InfluxDB API. The
/// points have so many fields that the history puts some in their own columns and the rest in map
/// columns.
final class Format6Data {
  private static final String POINTS =
      "/history/query?aggregate=none&measurement=telegraf&from=2000-01-01T00:00:00Z&to=2100-01-01T00:00:00Z&field=";

  private Format6Data() {}

  static boolean isSupported(Api api) {
    return api.get("/api/v1/openapi.json")
        .is(200)
        .content()
        .at("/components/schemas/RuleDefinition/properties")
        .has("database");
  }

  /// @return the API paths that return the data
  static List<String> write(Api api) {
    SampleWriter.change(
        api, "'telemetry.rules.telegraf': {'database': true, 'retention': 'never'}");
    String fields =
        IntStream.range(0, 10).mapToObj(i -> "f" + i + "=" + i + ".5").collect(joining(","));
    api.post(
            "/write?db=telegraf&precision=s",
            "cpu,host=pi " + fields + ",up=true,uptime=7i,note=\"idle\" 1704067200")
        .is(204);
    SampleWriter.awaitResponse(api, POINTS + "note", "idle");
    return Stream.of("f0", "f9", "up", "uptime", "note").map(field -> POINTS + field).toList();
  }
}
