package io.relais.systemtests.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.server.store.StoreFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/// Compares data directories that are not in use by a node.
final class Contents {
  /// The first store format whose exports contain the backlogs of data rules and webhooks.
  private static final int FORMAT_WITH_BACKLOGS = 11;

  private Contents() {}

  /// Asserts that the data directory is undamaged, and that exporting it gives the same result as
  /// the export that an earlier release saved with `sample`.
  static void assertSame(Path data, Sample sample) throws IOException {
    var export = new StringWriter();
    StoreFiles.export(data, export, "test");

    String recorded = Files.readString(sample.export());
    List<String> items = items(export.toString());
    int format =
        Json.MAPPER.readTree(recorded.lines().findFirst().orElseThrow()).get("format").asInt();
    assertThat(format < FORMAT_WITH_BACKLOGS ? withoutBacklogs(items) : items)
        .containsExactlyElementsOf(items(recorded));
    assertThat(StoreFiles.check(data).damages()).isEmpty();
  }

  /// Returns the lines of an export without the header and without the `expiryNumber` fields. These
  /// fields identify scheduled expiry events, and a migration reassigns them.
  private static List<String> items(String export) {
    return export
        .lines()
        .skip(1)
        .map(line -> ((ObjectNode) Json.MAPPER.readTree(line)).without("expiryNumber").toString())
        .toList();
  }

  private static List<String> withoutBacklogs(List<String> items) {
    List<String> others = new ArrayList<>();
    boolean isInBacklog = false;
    for (String item : items) {
      String type = Json.MAPPER.readTree(item).get("type").asString();
      isInBacklog = type.equals("backlog") || (isInBacklog && type.equals("recorded"));
      if (!isInBacklog) {
        others.add(item);
      }
    }
    return others;
  }

  /// Returns the size and a checksum of each file that holds data.
  static Map<Path, String> files(Path data) throws IOException {
    Map<Path, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.getFileName().toString().matches("lock|LOG.*")) {
          byte[] bytes = Files.readAllBytes(file);
          all.put(data.relativize(file), bytes.length + " bytes, " + Arrays.hashCode(bytes));
        }
      }
    }
    return all;
  }
}
