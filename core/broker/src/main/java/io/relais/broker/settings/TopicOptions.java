package io.relais.broker.settings;

import io.relais.protocol.Topics;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.storage.ArrivalStamp;
import io.relais.storage.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What Relais adds to the messages of some topics, for devices that cannot do it themselves.
public record TopicOptions(
    @Key("Topic filter, like `tele/#`. It is compared with the topic after any rewrite rule.")
        String filter,
    @Key(
            value = "Raises QoS 0 to 1, so that bridges and persistent sessions queue the message.",
            defaultValue = "false")
        boolean upgradeQos,
    @Key(
            "Expiry of a message that has none and is not retained, 1s to 3650d. Default: no"
                + " expiry.")
        @Nullable Duration messageExpiry,
    @Key(
            value =
                "Adds the arrival time as the user property `relais-time`. Data rules use it as the"
                    + " time of a point.",
            defaultValue = "false")
        boolean timestamp,
    @Key("Users whose `relais-time` is kept, such as the bridges of other sites.")
        List<String> trustedUsers,
    @Key("Groups whose members' `relais-time` is kept.") List<String> trustedGroups) {
  private static final int NAMES_MAX = 1_000;

  public TopicOptions {
    trustedUsers = List.copyOf(trustedUsers);
    trustedGroups = List.copyOf(trustedGroups);
    Violations violations = new Violations();
    FinalTopicFilter.check(filter, violations, "share|queue|replay|exclusive|delayed");
    if (messageExpiry != null) {
      violations.range(
          "message-expiry", messageExpiry, Duration.ofSeconds(1), Duration.ofDays(3_650));
    }
    violations.entries("trusted-users", trustedUsers.size(), NAMES_MAX);
    violations.entries("trusted-groups", trustedGroups.size(), NAMES_MAX);
    violations.require(
        timestamp || (trustedUsers.isEmpty() && trustedGroups.isEmpty()),
        trustedUsers.isEmpty() ? "trusted-groups" : "trusted-users",
        "has no effect without timestamp: true");
    violations.throwIfAny();
  }

  /// Returns the first entry that matches a topic, or null if there is none.
  public static @Nullable TopicOptions find(List<TopicOptions> entries, String topic) {
    for (int i = 0; i < entries.size(); i++) {
      if (Topics.matches(entries.get(i).filter, topic)) {
        return entries.get(i);
      }
    }
    return null;
  }

  /// Describes the entries that never apply, because an earlier one matches all their topics.
  public static List<String> warnings(List<TopicOptions> entries) {
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      String filter = entries.get(i).filter;
      entries.subList(0, i).stream()
          .filter(earlier -> Topics.covers(earlier.filter, filter))
          .findFirst()
          .map(
              earlier ->
                  "mqtt.topic-options: '%s' never applies, because '%s' comes first. Put the narrower filter first, with all options that it needs"
                      .formatted(filter, earlier.filter))
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  /// Whether Relais vouches for the [ArrivalStamp] of the messages on a topic.
  public static boolean isStamped(List<TopicOptions> entries, String topic) {
    TopicOptions found = find(entries, topic);
    return found != null && found.timestamp;
  }

  public boolean trusts(@Nullable String username, Set<String> groups) {
    return (username != null && trustedUsers.contains(username))
        || !Collections.disjoint(groups, trustedGroups);
  }

  public int qosOf(int publishedQos) {
    return upgradeQos ? Math.max(1, publishedQos) : publishedQos;
  }

  /// Adds the expiry and the stamp, but leaves the QoS to the caller.
  ///
  /// @param nowMillis the time on the store's clock
  /// @param isTrusted whether an existing stamp is kept
  public Message applyTo(Message message, long nowMillis, Instant arrival, boolean isTrusted) {
    Message result = message;
    if (messageExpiry != null && !message.retain() && message.expiresAtMillis() == 0) {
      result = result.withExpiry(nowMillis + messageExpiry.toMillis());
    }
    return !timestamp || (isTrusted && ArrivalStamp.of(message) != null)
        ? result
        : ArrivalStamp.replaced(result, arrival.toString());
  }
}
