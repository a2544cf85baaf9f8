package io.relais.systemtests.clients;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The part of `docs/clients.md` that is generated from the results of the client library tests.
final class CompatibilityTables {
  /// The generated part runs from this heading to the end of the page.
  static final String HEADING = "## Tested libraries\n";

  private static final String DEBIAN = " (Debian)";
  private static final Pattern DEBIAN_VERSION = Pattern.compile("[^ ]+" + Pattern.quote(DEBIAN));

  private CompatibilityTables() {}

  static String of(List<Result> results) {
    return String.join(
        "\n",
        HEADING,
        libraries(results),
        "## Results\n",
        "Each cell says how many of the library's clients worked correctly with Relais. A dash means that the library has no manual acknowledgement.\n",
        outcomes(results),
        "## Scenarios\n",
        scenarios());
  }

  /// Removes the versions of Debian packages. They differ between Debian releases, which should not
  /// make the page count as outdated.
  static String withoutDebianVersions(String page) {
    return DEBIAN_VERSION.matcher(page).replaceAll(DEBIAN);
  }

  private static String libraries(List<Result> results) {
    var table =
        new StringBuilder(header(List.of("library", "version", "transports", "MQTT", "sessions")));
    for (Library library : Library.values()) {
      List<Setup> setups =
          results.stream().map(Result::setup).filter(setup -> setup.library() == library).toList();
      table.append(
          row(
              List.of(
                  library.toString(),
                  Drivers.version(library) + (library.isFromDebian() ? DEBIAN : ""),
                  values(setups, setup -> "`" + setup.transport().label() + "`"),
                  values(setups, setup -> setup.version().label()),
                  values(setups, setup -> setup.persistent() ? "persistent" : "clean"))));
    }
    return table.toString();
  }

  private static String values(List<Setup> setups, Function<Setup, String> property) {
    return setups.stream().map(property).distinct().collect(joining(", "));
  }

  private static String outcomes(List<Result> results) {
    List<String> titles = new ArrayList<>(List.of("scenario"));
    Stream.of(Library.values()).forEach(library -> titles.add(library.toString()));
    var table = new StringBuilder(header(titles));
    for (Scenario scenario : Scenario.values()) {
      List<String> cells = new ArrayList<>(List.of(scenario.toString()));
      for (Library library : Library.values()) {
        cells.add(
            outcome(
                results.stream()
                    .filter(
                        result ->
                            result.scenario() == scenario && result.setup().library() == library)
                    .toList()));
      }
      table.append(row(cells));
    }
    return table.toString();
  }

  private static String outcome(List<Result> results) {
    long correct = results.stream().filter(result -> result.relais().isCorrect()).count();
    return results.isEmpty() ? "–" : correct + " of " + results.size();
  }

  private static String scenarios() {
    return header(List.of("scenario", "what happens"))
        + Stream.of(Scenario.values())
            .map(scenario -> row(List.of(scenario.toString(), scenario.description())))
            .collect(joining());
  }

  private static String header(List<String> titles) {
    return row(titles) + "|---".repeat(titles.size()) + "|\n";
  }

  private static String row(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
