package io.relais.systemtests.destinations;

import io.relais.testkit.PostgresProcess;
import io.relais.testkit.RealServer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// PostgreSQL or MariaDB, with a table whose `CHECK` lists the known devices.
final class SqlDatabase implements Server {
  private static final String USER = PostgresProcess.USER;
  private static final String PASSWORD = PostgresProcess.PASSWORD;

  private final String type;
  private final String database;
  private final int port;
  private final Connection connection;
  private final Closeable server;

  private SqlDatabase(
      String type, String database, int port, Connection connection, Closeable server) {
    this.type = type;
    this.database = database;
    this.port = port;
    this.connection = connection;
    this.server = server;
  }

  static SqlDatabase postgres(Path directory) throws IOException, SQLException {
    var server = new PostgresProcess(directory);
    return new SqlDatabase(
            "postgresql", PostgresProcess.DATABASE, server.port(), server.connect(), server::close)
        .withTable("timestamptz");
  }

  static SqlDatabase mariaDb(Path directory) throws IOException, SQLException {
    RealServer server =
        RealServer.mariaDb(
            directory,
            """
            CREATE DATABASE plant CHARACTER SET utf8mb4;
            CREATE USER %1$s IDENTIFIED BY '%2$s';
            GRANT ALL ON plant.* TO %1$s;
            """
                .formatted(USER, PASSWORD));
    Connection connection =
        DriverManager.getConnection(
            "jdbc:mariadb://127.0.0.1:%d/plant?sslMode=disable".formatted(server.port()),
            USER,
            PASSWORD);
    return new SqlDatabase("mysql", "plant", server.port(), connection, server::close)
        .withTable("datetime(6)");
  }

  private SqlDatabase withTable(String timeType) throws SQLException {
    execute(
        """
        CREATE TABLE plant (
          time %s, point_id bigint, device text, label text, padding text,
          PRIMARY KEY (time, point_id), CONSTRAINT known_device CHECK (device = 'good'))
        """
            .formatted(timeType));
    return this;
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public List<String> settings(String address) {
    return List.of(
        "type=" + type,
        "url=%s://%s".formatted(type, address),
        "database=" + database,
        "username=" + USER,
        "password=" + PASSWORD);
  }

  @Override
  public String refusal() {
    return "known_device";
  }

  @Override
  public List<Integer> arrivals() throws SQLException {
    List<Integer> arrivals = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT label FROM plant")) {
      while (rows.next()) {
        arrivals.addAll(Device.numbersIn(rows.getString(1)));
      }
    }
    return arrivals;
  }

  @Override
  public boolean storesOnce() {
    return true;
  }

  @Override
  public void acceptFixable() throws SQLException {
    execute(
        """
        ALTER TABLE plant DROP CONSTRAINT known_device,
          ADD CONSTRAINT known_device CHECK (device IN ('good', 'fixable'))
        """);
  }

  @Override
  public void close() throws IOException {
    try (server) {
      connection.close();
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }
}
