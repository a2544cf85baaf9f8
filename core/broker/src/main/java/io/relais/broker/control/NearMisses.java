package io.relais.broker.control;

import io.relais.broker.administration.Administration;
import io.relais.broker.administration.Subscriptions;
import io.relais.broker.device.DeviceFacts;
import io.relais.broker.view.FilterState;
import io.relais.protocol.Topics;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the filters and topics on this node that would match if it were not for a typo.
///
/// Owner: any thread that may block. Limits: at most [#REPORTED_MAX] results. A search reads all
/// filters.
public record NearMisses(Administration broker) {
  public static final int REPORTED_MAX = 5;

  private enum Mistake {
    CASE("in letter case"),
    SLASH("by a slash"),
    SPACE("by a space or an invisible character"),
    ACCENT("in the Unicode encoding of an accent"),
    STAR("because * is not a wildcard in MQTT");

    private final String words;

    Mistake(String words) {
      this.words = words;
    }
  }

  private static final Set<Mistake> ALL = Set.of(Mistake.values());

  /// Returns one sentence for each subscription that nearly matches the topic.
  public List<String> ofTopic(String topic) {
    String corrected = without(ALL, topic);
    Predicate<String> isNear =
        text -> {
          String filter = Subscriptions.plain(text);
          return Topics.matches(without(ALL, filter), corrected) && !Topics.matches(filter, topic);
        };
    return BrokerAnswers.await(broker.subscriptions().filters(isNear, null, REPORTED_MAX))
        .items()
        .stream()
        .map(FilterState::filter)
        .map(
            text ->
                "%s subscribes to '%s', which differs %s"
                    .formatted(
                        subscriber(text), text, difference(Subscriptions.plain(text), topic)))
        .toList();
  }

  private String subscriber(String filter) {
    String matching = filter.replace('+', 'x').replace('#', 'x');
    return Audience.onThisNode(broker, matching, unused -> true).sessions().stream()
        .filter(
            subscriber ->
                subscriber.matches().stream().anyMatch(match -> match.filter().equals(filter)))
        .map(subscriber -> "'" + subscriber.clientId() + "'")
        .min(Comparator.naturalOrder())
        .orElse("a client");
  }

  /// Searches the messages that the broker has sampled from devices, and returns one sentence for
  /// each topic that nearly matches the filter.
  public List<String> ofFilter(String filter) {
    List<String> found = new ArrayList<>();
    for (DeviceFacts device : BrokerAnswers.await(broker.devices().remembered())) {
      for (DeviceFacts.Value value : device.values()) {
        String description = found.size() < REPORTED_MAX ? difference(filter, value.topic()) : null;
        if (description != null) {
          found.add(
              "'%s' publishes to '%s', which differs %s"
                  .formatted(device.clientId(), value.topic(), description));
        }
      }
    }
    return found;
  }

  /// Describes how the filter and the topic differ. Returns null if they match, or if they differ
  /// by more than the typos listed in [Mistake].
  static @Nullable String difference(String filter, String topic) {
    if (Topics.matches(filter, topic) || !matchWithout(ALL, filter, topic)) {
      return null;
    }
    Set<Mistake> found = EnumSet.allOf(Mistake.class);
    for (Mistake mistake : Mistake.values()) {
      found.remove(mistake);
      if (!matchWithout(found, filter, topic)) {
        found.add(mistake);
      }
    }
    return found.stream().map(mistake -> mistake.words).collect(Collectors.joining(" and "));
  }

  private static boolean matchWithout(Set<Mistake> mistakes, String filter, String topic) {
    return Topics.matches(without(mistakes, filter), without(mistakes, topic));
  }

  private static String without(Set<Mistake> mistakes, String text) {
    boolean spaces = mistakes.contains(Mistake.SPACE);
    boolean slashes = mistakes.contains(Mistake.SLASH);
    var cleaned = new StringBuilder(text.length());
    char last = '/';
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!(spaces && isInvisible(c)) && !(slashes && c == '/' && last == '/')) {
        cleaned.append(c);
        last = c;
      }
    }
    if (cleaned.isEmpty()) {
      return text;
    }
    String corrected = cleaned.substring(0, cleaned.length() - (slashes && last == '/' ? 1 : 0));
    if (mistakes.contains(Mistake.ACCENT)) {
      corrected = Normalizer.normalize(corrected, Normalizer.Form.NFC);
    }
    if (mistakes.contains(Mistake.STAR) && corrected.indexOf('*') >= 0) {
      corrected = corrected.replaceAll("(?<![^/])\\*$", "#").replaceAll("(?<![^/])\\*/", "+/");
    }
    return mistakes.contains(Mistake.CASE) ? corrected.toLowerCase(Locale.ROOT) : corrected;
  }

  private static boolean isInvisible(char c) {
    return Character.isSpaceChar(c)
        || Character.isISOControl(c)
        || Character.getType(c) == Character.FORMAT;
  }
}
