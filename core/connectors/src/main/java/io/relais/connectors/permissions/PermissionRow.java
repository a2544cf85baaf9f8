package io.relais.connectors.permissions;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.Client;
import io.relais.broker.access.FilterPattern;
import io.relais.protocol.Topics;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A rule from a database, as EMQX and mosquitto-go-auth write it.
///
/// Owner: immutable.
public final class PermissionRow {
  private static final String EXACT = "eq ";
  private static final String MOUNT_POINT = "${mountpoint}";

  private final boolean allows;
  private final String action;
  private final String qos;
  private final String retain;
  private final boolean isExact;
  private final boolean isWithinMount;
  private final String filter;
  private final @Nullable FilterPattern forAll;

  /// @param qos like `1` or `0,1`; null: all
  /// @param retain null: both
  /// @throws IllegalArgumentException with what is wrong. To skip the row could allow what it
  ///   denies
  public PermissionRow(
      @Nullable String permission,
      @Nullable String action,
      @Nullable String topic,
      @Nullable String qos,
      @Nullable String retain) {
    this.allows = checked("permission", permission, "allow|deny", "allow or deny").equals("allow");
    this.action = checked("action", action, "publish|subscribe|all", "publish, subscribe or all");
    this.qos = checked("qos", qos, "[012, {}\\[\\]]*", "0, 1, 2 or a list of them");
    this.retain =
        switch (checked("retain", retain, "|all|0|1|t|f|true|false", "true or false")) {
          case "1", "t", "true" -> "true";
          case "0", "f", "false" -> "false";
          default -> "";
        };
    String text = requireNonNullElse(topic, "");
    isWithinMount = text.startsWith(MOUNT_POINT);
    text = text.substring(isWithinMount ? MOUNT_POINT.length() : 0);
    isExact = text.startsWith(EXACT);
    filter =
        isExact
            ? text.substring(EXACT.length())
            : text.replace("${username}", "%u").replace("${clientid}", "%c");
    if (Topics.problemWithFilter(filter) != null || !isExact && filter.contains("${")) {
      throw wrong("topic", text, "a filter, in which ${username} and ${clientid} can stand");
    }
    forAll = FilterPattern.namesClients(filter) ? null : FilterPattern.of(filter);
  }

  public static PermissionRow allowing(@Nullable String topic) {
    return new PermissionRow("allow", "all", topic, null, null);
  }

  private static String checked(String name, @Nullable String given, String pattern, String right) {
    String value = requireNonNullElse(given, "").strip().toLowerCase(Locale.ROOT);
    if (!value.matches(pattern)) {
      throw wrong(name, value, right);
    }
    return value;
  }

  private static IllegalArgumentException wrong(String name, String value, String right) {
    return new IllegalArgumentException(
        "a rule has the %s '%.100s'; it must be %s".formatted(name, value, right));
  }

  boolean allows() {
    return allows;
  }

  long bytes() {
    return 250 + 4L * filter.length() + 50L * Topics.levels(filter);
  }

  /// Messages are not checked one by one, so a row that denies a part of a filter denies all of it.
  boolean appliesTo(TopicQuestion question) {
    if (!action.equals("all") && !action.equals(question.value("action"))
        || !qos.isEmpty() && !qos.contains(question.value("qos"))
        || question.isPublish() && !retain.isEmpty() && !retain.equals(question.value("retain"))) {
      return false;
    }
    Client client = question.client();
    String own =
        client.mount() == null ? question.topic() : client.mount().unmounted(question.topic());
    // EMQX writes rows without the mount point. One that denies must not lose its effect here.
    return !isWithinMount && matches(question.topic(), client)
        || (isWithinMount || !allows) && matches(own, client);
  }

  private boolean matches(String topic, Client client) {
    if (isExact) {
      return filter.equals(topic);
    }
    FilterPattern pattern = forAll != null ? forAll : FilterPattern.of(filter, client);
    return pattern != null && (allows ? pattern.coversFilter(topic) : pattern.overlaps(topic));
  }
}
