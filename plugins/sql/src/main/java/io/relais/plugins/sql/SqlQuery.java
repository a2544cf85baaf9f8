package io.relais.plugins.sql;

import java.util.List;
import java.util.regex.Pattern;

/// A query whose placeholders have been replaced with bind parameters, so that client input is
/// never part of the SQL text.
///
/// @param sql the SQL text, with a `?` for each parameter
/// @param parameters the placeholder name for each `?`, such as `username` or `clientid`
public record SqlQuery(String sql, List<String> parameters) {
  /// Matches a placeholder including any quotes around it. Users often quote placeholders, but a
  /// bind parameter must not be quoted.
  private static final Pattern PLACEHOLDER = Pattern.compile("('?)\\$\\{(username|clientid)}\\1");

  /// @throws IllegalArgumentException if the query is invalid. The message describes the problem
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
