package io.relais.cli.manager;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Completes the commands that the manager quotes in its messages, so that they also work if there
/// are several groups. The menus replace the same commands with their labels.
final class QuotedCommands {
  private static final Pattern WITHOUT_GROUP =
      Pattern.compile("`(relais manager (?!create|list)(?![^`]*--group )[^`\\n]+)`");

  private QuotedCommands() {}

  static String withGroup(String message, String group) {
    return WITHOUT_GROUP
        .matcher(message)
        .replaceAll("`$1 --group " + Matcher.quoteReplacement(group) + "`");
  }
}
