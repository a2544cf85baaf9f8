package io.relais.connectors.permissions;

import static java.util.Objects.requireNonNullElse;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.relais.broker.access.AddressRange;
import io.relais.broker.rewrite.Regexes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An access rule from a database, in the format of EMQX and mosquitto-go-auth.
///
/// An invalid row (see [#problem]) does not lock its user out of other topics. An invalid allow row
/// allows nothing. Any other invalid row denies whatever its valid columns match. As an exception,
/// an allow row becomes a deny row if RE2/J cannot compile one of its regular expressions within
/// the time and memory limits.
///
/// Owner: immutable.
public final class PermissionRow {
  /// The columns that Relais reads, besides the topics.
  public static final List<String> COLUMNS =
      List.of(
          "permission",
          "action",
          "qos",
          "retain",
          "clientid_re",
          "username_re",
          "ipaddr",
          "zone",
          "zone_re",
          "listener",
          "listener_re");

  private static final int REGEX_BYTES = 2_000;

  private final boolean allows;
  private final List<RowTopic> topics;
  private final List<Predicate<TopicQuestion>> conditions = new ArrayList<>();
  private @Nullable String problem;
  private long bytes = 250;

  /// @param columns the values, keyed by the names in [#COLUMNS]. An empty value counts as missing
  public PermissionRow(Map<String, String> columns, List<String> filters) {
    boolean hasRefusedRegex = noteRefusedRegex(columns);
    String permission = word(columns, "permission", "allow|deny", "allow or deny");
    allows = permission.equals("allow") && !hasRefusedRegex;
    readAction(columns);
    readClientConditions(columns);
    List<RowTopic> parsed = new ArrayList<>();
    for (String filter : filters) {
      var topic = new RowTopic(filter, allows);
      if (!topic.isValid()) {
        noteProblem("topic", filter, "a topic filter");
      }
      parsed.add(topic);
      bytes += topic.bytes();
    }
    topics = List.copyOf(parsed);
  }

  public static PermissionRow allowing(@Nullable String topic) {
    return new PermissionRow(
        Map.of("permission", "allow", "action", "all"), List.of(requireNonNullElse(topic, "")));
  }

  /// @return whether [Regexes#check] refuses one of the row's expressions
  private boolean noteRefusedRegex(Map<String, String> columns) {
    for (String name : COLUMNS) {
      String regex = name.endsWith("_re") ? columns.getOrDefault(name, "") : "";
      try {
        Regexes.check(regex);
      } catch (PatternSyntaxException e) {
        problem =
            "a rule has the %s '%.100s', so it denies: %s"
                .formatted(name, regex, e.getDescription());
        return true;
      }
    }
    return false;
  }

  private void readAction(Map<String, String> columns) {
    String action =
        word(columns, "action", "pub|publish|sub|subscribe|all", "publish, subscribe or all");
    if (action.startsWith("pub") || action.startsWith("sub")) {
      boolean isPublish = action.startsWith("pub");
      conditions.add(query -> query.isPublish() == isPublish);
    }
    String qos = word(columns, "qos", "[012, \"{}\\[\\]]*", "0, 1, 2 or a list of them");
    if (!qos.isEmpty()) {
      conditions.add(query -> qos.indexOf('0' + query.qos()) >= 0);
    }
    String retain =
        action.startsWith("sub")
            ? ""
            : word(columns, "retain", "|all|0|1|t|f|true|false", "true, false or all");
    if (!retain.isEmpty() && !retain.equals("all")) {
      boolean isRetained = retain.equals("1") || retain.startsWith("t");
      conditions.add(query -> !query.isPublish() || query.retain() == isRetained);
    }
  }

  private void readClientConditions(Map<String, String> columns) {
    readRegex(columns, "clientid_re", query -> query.client().ownId());
    readRegex(columns, "username_re", query -> query.client().username());
    String addresses = columns.getOrDefault("ipaddr", "");
    if (!addresses.isEmpty()) {
      try {
        AddressRange range = AddressRange.parse(addresses.strip());
        conditions.add(query -> range.contains(query.client().address()));
      } catch (IllegalArgumentException e) {
        noteProblem("ipaddr", addresses, "an address, or a range like 10.0.0.0/8");
      }
    }
    // Only allow rows check the zone and the listener. EMQX uses other names for them than Relais,
    // and such a mismatch must not disable a deny row.
    if (allows) {
      for (String name : List.of("zone", "listener")) {
        String expected = columns.getOrDefault(name, "");
        if (!expected.isEmpty()) {
          conditions.add(query -> expected.equals(query.value(name)));
        }
        readRegex(columns, name + "_re", query -> query.value(name));
      }
    }
  }

  /// Adds the condition for a regular expression column. RE2 matches in linear time, whatever name
  /// a client chooses.
  private void readRegex(
      Map<String, String> columns, String name, Function<TopicQuestion, @Nullable String> subject) {
    String regex = columns.getOrDefault(name, "");
    if (regex.isEmpty()) {
      return;
    }
    try {
      Pattern pattern = Regexes.compile(regex);
      bytes += REGEX_BYTES + 100L * regex.length();
      conditions.add(
          query -> {
            String text = subject.apply(query);
            return text != null && pattern.matcher(text).find();
          });
    } catch (PatternSyntaxException e) {
      noteProblem(name, regex, "a regular expression in RE2 syntax");
    }
  }

  /// @return the column's value in lower case, or an empty string if it is invalid
  private String word(Map<String, String> columns, String name, String pattern, String expected) {
    String value = columns.getOrDefault(name, "").strip().toLowerCase(Locale.ROOT);
    if (value.matches(pattern)) {
      return value;
    }
    noteProblem(name, value, expected);
    return "";
  }

  private void noteProblem(String name, String value, String expected) {
    if (problem == null) {
      problem = "a rule has the %s '%.100s'; it must be %s".formatted(name, value, expected);
    }
  }

  /// Returns what is wrong with the row, or null if it is valid.
  @Nullable String problem() {
    return problem;
  }

  public boolean allows() {
    return allows;
  }

  long bytes() {
    return bytes;
  }

  boolean appliesTo(TopicQuestion query) {
    if (allows && problem != null) {
      return false;
    }
    for (Predicate<TopicQuestion> condition : conditions) {
      if (!condition.test(query)) {
        return false;
      }
    }
    for (RowTopic topic : topics) {
      if (topic.matches(query)) {
        return true;
      }
    }
    return false;
  }
}
