package io.relais.features.telemetry.board;

import io.relais.api.Alarm;
import io.relais.api.Board;
import io.relais.api.LatestValues;
import io.relais.api.StoredField;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import java.util.List;
import java.util.stream.Stream;

/// The active alarms on values, as the tiles of a board show them.
///
/// @param watches the series that have an alarm of their own
/// @param counting the conditions that so many series meet that one alarm counts the rest
public record TileAlarms(
    List<Alarm.Watch> watches, List<Trouble.Origin> counting, List<Rule> rules) {
  /// Returns the titles of the alarms on the series of a tile.
  List<String> of(Board.Tile tile, List<LatestValues> latest) {
    List<Alarm.Watch> own =
        watches.stream().filter(watch -> shows(tile, latest, watch.series())).toList();
    Stream<String> counted =
        counting.stream()
            .filter(origin -> origin.rule().equalsIgnoreCase(tile.measurement()))
            .flatMap(this::conditionOf)
            .filter(condition -> tile.field().equals(condition.field()))
            .filter(condition -> latest.stream().anyMatch(series -> meets(series, condition)))
            .map(Rule.Condition::name)
            .filter(name -> own.stream().noneMatch(watch -> watch.title().startsWith(name + " (")));
    return Stream.concat(own.stream().map(Alarm.Watch::title), counted).toList();
  }

  private Stream<Rule.Condition> conditionOf(Trouble.Origin origin) {
    return rules.stream()
        .filter(rule -> rule.name().equals(origin.rule()))
        .flatMap(rule -> rule.alarms().stream())
        .filter(condition -> condition.name().equals(origin.condition()));
  }

  private static boolean meets(LatestValues series, Rule.Condition condition) {
    double value = series.values().getFirst().value().asDouble(Double.NaN);
    return series.tags().entrySet().containsAll(condition.tags().entrySet())
        && ((condition.above() != null && value > condition.above())
            || (condition.below() != null && value < condition.below()));
  }

  private static boolean shows(Board.Tile tile, List<LatestValues> latest, StoredField watched) {
    return watched.measurement().equalsIgnoreCase(tile.measurement())
        && (watched.field().isEmpty() || watched.field().equals(tile.field()))
        && latest.stream()
            .anyMatch(series -> StoredField.tagsOf(series.tags()).equals(watched.tags()));
  }
}
