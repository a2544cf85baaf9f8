package io.relais.cli.mosquitto;

import io.relais.protocol.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Converts an `acl_file` into access rules, ordered so that the first matching rule gives the same
/// decision as mosquitto. The rules for specific users come before the rules from `pattern` lines.
/// Within each of these two parts, deny rules come before allow rules.
///
/// Owner: one import.
final class AccessFile {
  private final List<AccessRule> denied = new ArrayList<>();
  private final List<AccessRule> allowed = new ArrayList<>();
  private final List<AccessRule> patternsDenied = new ArrayList<>();
  private final List<AccessRule> patternsAllowed = new ArrayList<>();
  private final Report report;

  private AccessFile(Report report) {
    this.report = report;
  }

  /// @param named the `acl_file` line of the configuration
  /// @throws IOException if the file has a line that mosquitto would also reject
  static List<AccessRule> rules(Line named, Report report) throws IOException {
    var access = new AccessFile(report);
    String user = AccessRule.ANONYMOUS;
    for (Line line : named.namedLines()) {
      switch (line.key()) {
        case "user" -> user = access.user(line);
        case "topic" -> access.add(line, user);
        case "pattern" -> access.add(line, null);
        default -> throw line.error("is neither user nor topic nor pattern");
      }
    }
    List<AccessRule> rules = new ArrayList<>(access.denied);
    rules.addAll(access.allowed);
    rules.addAll(access.patternsDenied);
    rules.addAll(access.patternsAllowed);
    return rules;
  }

  private String user(Line line) throws IOException {
    if (line.value().isEmpty()) {
      throw line.error("needs a name");
    }
    if (line.isGarbled()) {
      report.note(line, "is not UTF-8 text, so no client has this name");
    } else if (line.value().contains(" #")) {
      report.note(line, "has a # in its name: as in mosquitto, it does not begin a comment");
    }
    return line.value();
  }

  /// @param user the user that the line applies to, or null for a `pattern` line
  private void add(Line line, @Nullable String user) throws IOException {
    String[] parts = line.value().split("\\s+", 2);
    String access = parts.length == 2 ? parts[0].toLowerCase(Locale.ROOT) : "readwrite";
    String filter = parts[parts.length - 1];
    String action =
        switch (access) {
          case "read" -> "subscribe";
          case "write" -> "publish";
          case "readwrite", "deny" -> "all";
          default ->
              throw line.error(
                  "has several words, so it must begin with read, write, readwrite or deny, not '%s'"
                      .formatted(parts[0]));
        };
    String problem = Topics.problemWithFilter(filter);
    if (problem != null) {
      throw line.error(
          "'%s' is not a valid topic filter: %s%s"
              .formatted(
                  filter, problem, filter.contains(" #") ? ". A comment needs its own line" : ""));
    }
    boolean allows = !access.equals("deny");
    boolean isLiteral = user != null && AccessRule.hasPlaceholder(filter);
    if (AccessRule.isVoid(filter)) {
      report.note(
          line,
          filter
              + " is left out: mosquitto and Relais check the topic of a message, without this prefix");
      return;
    }
    if (allows && line.isGarbled()) {
      report.note(line, "is left out: it is not UTF-8 text, so it matches no topic");
      return;
    }
    if (isLiteral) {
      report.note(
          line,
          "%s is %s: in a topic line, %%u and %%c are plain text. Did you mean pattern?"
              .formatted(filter, allows ? "left out" : "denied for any name"));
      if (allows) {
        return;
      }
      filter = AccessRule.withoutPlaceholders(filter);
    }
    var rule = new AccessRule(allows, action, filter, user, null);
    if (user == null) {
      (allows ? patternsAllowed : patternsDenied).add(rule);
    } else {
      (allows ? allowed : denied).add(rule);
    }
  }
}
