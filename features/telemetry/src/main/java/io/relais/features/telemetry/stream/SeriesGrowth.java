package io.relais.features.telemetry.stream;

import io.relais.rules.rule.Unreadable;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Detects a data rule that creates a new series for every message, because one of its tags is a
/// message ID. A new fleet of devices also creates many series, but it is not reported, because its
/// messages come from many clients and topics.
///
/// Owner: the thread that writes to the history. Limits: remembers at most [#MESSAGES] series.
final class SeriesGrowth {
  static final int MESSAGES = 100;

  private final Predicate<SortedMap<String, String>> isStored;
  private final Set<SortedMap<String, String>> recent = new HashSet<>();
  private final Set<String> topics = new HashSet<>();
  private final Set<String> clients = new HashSet<>();
  private int repeats;
  private long passedChecks;
  private long messagesToSkip;

  SeriesGrowth(Predicate<SortedMap<String, String>> isStored) {
    this.isStored = isStored;
  }

  /// @param tags the tags of the message's first point
  /// @return a warning, at most once per [#MESSAGES] messages that create a series, or null if
  ///   there is nothing to report
  @Nullable Unreadable observe(
      String topic, @Nullable String client, SortedMap<String, String> tags) {
    if (messagesToSkip > 0) {
      messagesToSkip--;
      return null;
    }
    repeats += recent.add(tags) ? 0 : 1;
    boolean isNew = repeats <= MESSAGES / 4;
    topics.add(topic);
    clients.add(String.valueOf(client));
    if (isNew && recent.size() < MESSAGES) {
      return null;
    }
    boolean grows =
        isNew && Math.min(topics.size(), clients.size()) <= MESSAGES / 4 && !isStored.test(tags);
    Unreadable notice = grows ? describe(tags) : null;
    messagesToSkip =
        // skip more after each passed check, to keep the overhead low
        grows ? 0 : Math.min(++passedChecks, 20) * MESSAGES;
    repeats = 0;
    recent.clear();
    topics.clear();
    clients.clear();
    return notice;
  }

  private Unreadable describe(SortedMap<String, String> tags) {
    String tag =
        tags.keySet().stream()
            .max(
                Comparator.comparingLong(
                    name ->
                        recent.stream().map(seriesTags -> seriesTags.get(name)).distinct().count()))
            .orElse("");
    return new Unreadable(
        Unreadable.Reason.NEW_SERIES,
        "Nearly every message creates a new series (%d recently). Unless these are new devices, remove \"%s\" from the rule's tags."
            .formatted(MESSAGES, tag));
  }
}
