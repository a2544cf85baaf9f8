package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.FuzzTarget;
import io.relais.rules.history.QueryException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Fuzzes the text formats of an import: CSV, JSON and line protocol. DuckDB reads Parquet.
class ImportFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    FilePointsTest.files()
        .map(sample -> sample.getPayload().split("\n", 2)[1].split("--- \\w+\n", 2)[0])
        .forEach(file -> seeds.add(file.getBytes(UTF_8)));
    seeds.addAll(
        FuzzTarget.texts(
            "# DML\n# CONTEXT-DATABASE:a\nm,topic=air v=1 1772366400000000000",
            "time<<90000*,a>>\n2026-03-01<<90000*,1>>",
            "time,a\n2026-03-01,\"<<900000*x>>\"",
            "{\"time\": 1, \"a\": <<9000*[>>",
            "{\"items\": [<<90000*{},>>{}]}",
            "{\"results\": [{\"series\": [{\"columns\": [\"time\", \"v\"], \"values\": [[1, 2]"));
    return seeds;
  }

  @Override
  public void parse(byte[] input) throws IOException, InterruptedException {
    Path file = Files.write(Files.createTempFile("relais-fuzz", ""), input);
    try (FilePoints points = FilePointsTest.open(file, "")) {
      check(points);
      check(
          new DatabaseFile(
              file, StandardCharsets.UTF_8, new DatabaseFileTest.Limits(), input.length % 2 == 0));
    } finally {
      Files.delete(file);
    }
  }

  /// A file that passes the check must then give as many points as the check has announced.
  private static void check(PointSource source) throws IOException, InterruptedException {
    long announced;
    try {
      announced = source.check(_ -> {}).points();
    } catch (QueryException e) {
      assertThat(e.getMessage()).isNotBlank();
      return;
    }
    var points = new AtomicLong();
    source.read(_ -> points.incrementAndGet());
    assertThat(points).hasValue(announced);
  }
}
