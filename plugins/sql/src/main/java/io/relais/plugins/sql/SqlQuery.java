package io.relais.plugins.sql;

import java.util.List;
import java.util.regex.Pattern;

/// A query whose placeholders have become parameters. So what a client sends is never part of the
/// SQL text.
///
/// @param sql has a `?` for each parameter
/// @param parameters `username` or `clientid` for each `?`
public record SqlQuery(String sql, List<String> parameters) {
  /// People often put quotes around a placeholder, but a parameter must not have any.
  private static final Pattern PLACEHOLDER = Pattern.compile("('?)\\$\\{(username|clientid)}\\1");

  /// @throws IllegalArgumentException with what is wrong
  public static SqlQuery parse(String text) {
    List<String> parameters =
        PLACEHOLDER.matcher(text).results().map(match -> match.group(2)).toList();
    String sql = PLACEHOLDER.matcher(text).replaceAll("?");
    if (sql.contains("${")) {
      throw new IllegalArgumentException(
          "has an unknown placeholder; use ${username} or ${clientid}");
    }
    if (parameters.isEmpty()) {
      throw new IllegalArgumentException(
          "has no placeholder; add one, like WHERE username = ${username}");
    }
    return new SqlQuery(sql, parameters);
  }
}
