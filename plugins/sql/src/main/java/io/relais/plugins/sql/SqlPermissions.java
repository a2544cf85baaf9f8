package io.relais.plugins.sql;

import static java.util.Objects.requireNonNullElse;

import io.relais.connectors.directory.Links;
import io.relais.connectors.permissions.PermissionRow;
import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.Permissions;
import io.relais.connectors.permissions.TopicQuestion;
import java.io.IOException;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads a client's access rules with an EMQX-style query, or its allowed topics with a
/// mosquitto-go-auth query.
///
/// Owner: any thread. Calls may block.
final class SqlPermissions implements PermissionSource {
  private static final String ACCESS = "acc";
  private static final Pattern NUMBERED = Pattern.compile("\\$([12])\\b");

  private final SqlServer server;
  private final SqlQuery query;
  private final boolean isGoAuth;
  private final Links<Connection> links;

  SqlPermissions(SqlServer server, String text) {
    this.server = server;
    query = parse(text);
    isGoAuth = !text.contains("${");
    links = new Links<>(server.remote(), unused -> server.connect(), SqlServer::close);
  }

  /// @throws IllegalArgumentException if the query is invalid. The message describes the problem
  static SqlQuery parse(String text) {
    if (text.contains("${")) {
      return new SqlQuery(
          text.replaceAll("(['\"]?)\\$\\{\\w+}\\1", "?"),
          TopicQuestion.namesIn(text, TopicQuestion.IN_QUERIES));
    }
    List<String> numbered =
        NUMBERED
            .matcher(text)
            .results()
            .map(match -> match.group(1).equals("1") ? "username" : ACCESS)
            .toList();
    if (!numbered.isEmpty()) {
      return new SqlQuery(NUMBERED.matcher(text).replaceAll("?"), numbered);
    }
    if (text.chars().filter(c -> c == '?').count() != 2) {
      throw new IllegalArgumentException(
          "needs a placeholder like ${username}, or the user name and the access type as $1 and $2, or"
              + " as two ? parameters");
    }
    return new SqlQuery(text, List.of("username", ACCESS));
  }

  @Override
  public List<String> dependsOn() {
    return isGoAuth ? List.of("username", "action") : query.parameters();
  }

  @Override
  public Permissions fetch(TopicQuestion request) throws IOException {
    if (!isGoAuth) {
      return rows(request, 0);
    }
    List<Permissions.Rows> parts = new ArrayList<>();
    for (int access : request.accesses()) {
      parts.add(rows(request, access));
    }
    return new Permissions.Each(parts);
  }

  private Permissions.Rows rows(TopicQuestion request, int access) throws IOException {
    try {
      return links.runQuery(connection -> rows(connection, request, access), () -> true);
    } catch (IOException e) {
      throw server.remote().failure(e);
    }
  }

  private Permissions.Rows rows(Connection connection, TopicQuestion request, int access)
      throws IOException {
    try (PreparedStatement statement = connection.prepareStatement(query.sql())) {
      statement.setMaxRows(Permissions.ROWS_MAX + 1);
      statement.setQueryTimeout(server.timeoutSeconds());
      int parameterIndex = 1;
      for (String name : query.parameters()) {
        if (name.equals(ACCESS)) {
          statement.setInt(parameterIndex++, access);
        } else if (server.remote().url().scheme().equals(SqlDirectory.POSTGRESQL)) {
          // Bind the value without a type, so that it also matches a numeric, UUID or IP address
          // column.
          statement.setObject(parameterIndex++, request.value(name), Types.OTHER);
        } else {
          statement.setString(parameterIndex++, request.value(name));
        }
      }
      try (ResultSet rows = statement.executeQuery()) {
        return read(rows);
      }
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }

  private Permissions.Rows read(ResultSet rows) throws SQLException {
    List<String> columns = SqlServer.columns(rows);
    if (isGoAuth
        ? columns.size() != 1
        : !columns.containsAll(List.of("permission", "action"))
            || !columns.contains("topic") && !columns.contains("topics")) {
      throw new SQLException(
          "the query returns the columns %s, but it must return %s"
              .formatted(
                  columns,
                  isGoAuth ? "only the topic" : "permission, action, and topic or topics"));
    }
    List<PermissionRow> all = new ArrayList<>();
    while (rows.next()) {
      all.add(isGoAuth ? PermissionRow.allowing(rows.getString(1)) : row(rows, columns));
    }
    return new Permissions.Rows(all);
  }

  private static PermissionRow row(ResultSet row, List<String> columns) throws SQLException {
    Map<String, String> values = new HashMap<>();
    for (String name : PermissionRow.COLUMNS) {
      if (columns.contains(name)) {
        values.put(name, requireNonNullElse(row.getString(name), ""));
      }
    }
    return new PermissionRow(values, topics(row, columns));
  }

  /// Returns the topics of a row. A missing topic is returned as an empty string, which the
  /// `PermissionRow` reports as invalid.
  private static List<String> topics(ResultSet row, List<String> columns) throws SQLException {
    String topic = columns.contains("topic") ? row.getString("topic") : null;
    if (topic == null
        && columns.contains("topics")
        && row.getObject("topics") instanceof Array array
        && array.getArray() instanceof Object[] topics) {
      Permissions.requireFew(topics.length);
      return Stream.of(topics).map(entry -> entry instanceof String text ? text : "").toList();
    }
    return List.of(requireNonNullElse(topic, ""));
  }

  @Override
  public void close() {
    links.close();
  }
}
