package io.relais.features.telemetry.historyapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Items;
import io.relais.api.LatestValues;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SeriesPageTest {
  private static final int MIB = 1 << 20;

  private record Device(String id, int noteChars) implements Series {
    @Override
    public String key() {
      return Series.key(tags());
    }

    @Override
    public SortedMap<String, String> tags() {
      return new TreeMap<>(Map.of("id", id));
    }

    @Override
    public List<Value> latest() {
      return List.of(new Value(new Column(0, Column.Kind.TEXT, "note", "note"), 0, 0, "short"));
    }
  }

  private record Table(String name, NavigableMap<String, Series> series) implements Measurement {
    @Override
    public List<Column> columns(Column.Kind kind) {
      return List.of();
    }
  }

  private final NavigableMap<String, Measurement> byName = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();

  private void add(String measurement, String id, int noteChars) {
    var device = new Device(id, noteChars);
    byName
        .computeIfAbsent(measurement, name -> new Table(name, new TreeMap<>()))
        .series()
        .put(device.key(), device);
  }

  private static @Nullable List<List<Series.Exact>> notes(
      Measurement unused, List<Series> series, long charsMax) {
    List<Integer> sizes = series.stream().map(member -> ((Device) member).noteChars).toList();
    return sizes.stream().mapToLong(size -> size).sum() > charsMax
        ? null
        : sizes.stream()
            .map(size -> List.of(new Series.Exact("note", 0, "x".repeat(size))))
            .toList();
  }

  /// Returns each page as a list of `measurement id length`.
  private List<List<String>> pages(int limit) throws IOException {
    List<List<String>> pages = new ArrayList<>();
    String next = "";
    while (next != null) {
      String cursor = new String(Base64.getUrlDecoder().decode(next), UTF_8);
      var request = new SeriesPage.Request(cursor, limit, "", _ -> true, TagFilter.ALL);
      Items<LatestValues> page =
          new SeriesPage(request, byName).latest(SeriesPageTest::notes, warnings::add);
      pages.add(page.items().stream().map(SeriesPageTest::describe).toList());
      next = page.next();
    }
    return pages;
  }

  private static String describe(LatestValues series) {
    int length = series.values().getFirst().value().asString().length();
    return series.measurement() + " " + series.tags().get("id") + " " + length;
  }

  @Test
  void pages_continue_within_a_measurement_and_across_measurements() throws IOException {
    add("a", "1/x", 1);
    add("a", "2/x", 1);
    add("a", "3", 1);
    add("b", "1", 1);

    assertThat(pages(2)).containsExactly(List.of("a 1/x 1", "a 2/x 1"), List.of("a 3 1", "b 1 1"));
  }

  @Test
  void a_page_ends_early_instead_of_shortening_strings() throws IOException {
    add("a", "1", 5 * MIB);
    add("b", "1", 5 * MIB);

    assertThat(pages(10)).containsExactly(List.of("a 1 " + 5 * MIB), List.of("b 1 " + 5 * MIB));
    assertThat(warnings).isEmpty();
  }

  @Test
  void only_a_series_that_exceeds_a_page_alone_is_shortened_with_a_warning() throws IOException {
    add("a", "1", 9 * MIB);
    add("a", "2", 200);

    assertThat(pages(10)).containsExactly(List.of("a 1 5"), List.of("a 2 200"));
    assertThat(warnings).singleElement().asString().contains("shortened");
  }
}
