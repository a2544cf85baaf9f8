package io.relais.plugins.sql;

import static java.util.Objects.requireNonNullElse;

import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.connectors.directory.Directory;
import io.relais.connectors.directory.HashFormat;
import java.io.IOException;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// A user directory in a PostgreSQL, MySQL or MariaDB table.
///
/// @param isVerified whether the server must use TLS and have a certificate for the host
public record SqlDirectory(Remote remote, boolean isVerified, SqlQuery query, HashFormat format)
    implements Directory {
  static final String POSTGRESQL = "postgresql";

  /// Parses a PostgreSQL, MySQL or MariaDB URL with [ServerUrl#parse]. The URL's path is the
  /// database name.
  public static ServerUrl url(String given) {
    String text =
        given.replaceFirst("^postgres:", "postgresql:").replaceFirst("^mariadb:", "mysql:");
    if (!text.matches("(postgresql|mysql)://[^/?#]+/[^/?#]+")) {
      throw new IllegalArgumentException(
          "must look like postgresql://example.com:5432/database or mysql://example.com:3306/database");
    }
    return text.startsWith(POSTGRESQL)
        ? ServerUrl.parse(text, POSTGRESQL, 5432, 5432)
        : ServerUrl.parse(text, "mysql", 3306, 3306);
  }

  @Override
  public String name() {
    return "sql";
  }

  @Override
  public Link connect(Remote remote) throws IOException {
    return new SqlLink(new SqlServer(remote, isVerified).connect());
  }

  private final class SqlLink implements Link {
    private final Connection connection;

    SqlLink(Connection connection) {
      this.connection = connection;
    }

    @Override
    public Finding ask(String username, String clientId, String password) throws IOException {
      try (PreparedStatement statement = connection.prepareStatement(query.sql())) {
        statement.setMaxRows(2);
        statement.setQueryTimeout(
            // so that the server also aborts the query
            Math.ceilDiv(remote.timeoutMillis(), 1_000));
        for (int i = 0; i < query.parameters().size(); i++) {
          statement.setString(
              i + 1, query.parameters().get(i).equals("username") ? username : clientId);
        }
        try (ResultSet rows = statement.executeQuery()) {
          return read(rows, username);
        }
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }

    private Finding read(ResultSet rows, String username) throws SQLException {
      List<String> columns = SqlServer.columns(rows);
      if (!columns.containsAll(List.of("username", "password_hash"))) {
        throw new SQLException(
            "the query returns the columns %s, but it must return username and password_hash"
                .formatted(columns));
      }
      if (!rows.next()) {
        return new Finding.Unknown();
      }
      String name = rows.getString("username");
      String hash = rows.getString("password_hash");
      String salt = columns.contains("salt") ? rows.getString("salt") : null;
      List<String> groups = columns.contains("groups") ? groups(rows) : List.of();
      if (rows.next()) {
        return new Finding.Wrong("the query returns more than one row for this user");
      }
      if (!username.equals(name)) {
        return Finding.OTHER_SPELLING;
      }
      return hash == null || hash.isEmpty()
          ? new Finding.Wrong("the user has no password")
          : new Finding.Stored(format, hash, requireNonNullElse(salt, ""), groups);
    }

    /// Reads the `groups` column, which can be an SQL array, a JSON array or a comma-separated list
    /// of names.
    private static List<String> groups(ResultSet row) throws SQLException {
      String text = requireNonNullElse(row.getString("groups"), "").strip();
      Object[] names;
      try {
        names =
            row.getObject("groups") instanceof Array array
                ? (Object[]) array.getArray()
                : text.startsWith("[")
                    ? JsonMapper.shared().readValue(text, String[].class)
                    : text.split(",", -1);
      } catch (JacksonException e) {
        throw new SQLException("the groups column begins with [, but is not a JSON array of names");
      }
      return Stream.of(names)
          .filter(Objects::nonNull)
          .map(group -> group.toString().strip())
          .filter(group -> !group.isEmpty())
          .toList();
    }

    @Override
    public void close() {
      SqlServer.close(connection);
    }
  }
}
