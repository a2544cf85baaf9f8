package io.relais.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Debian's PostgreSQL on a free loopback port, with its own data directory. PostgreSQL refuses to
/// run as root, so if the tests run as root, it runs as the user `postgres`.
///
/// Owner: the test thread.
public final class PostgresProcess implements AutoCloseable {
  public static final String USER = "relais";
  public static final String PASSWORD = "secret-of-the-test";
  public static final String DATABASE = "postgres";

  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Path directory;
  private final int port = ServerProcess.freePort();
  private ServerProcess process;

  /// @param directory the directory for the server's data. If it contains `server.crt` and
  ///   `server.key`, TLS is enabled
  public PostgresProcess(Path directory) throws IOException {
    this.directory = directory;
    Files.writeString(directory.resolve("password"), PASSWORD);
    run(List.of("chmod", "-R", "go=", "."));
    if (IS_ROOT) {
      run(List.of("chown", "-R", "postgres", "."));
    }
    run(
        command(
            "initdb -D data -A scram-sha-256 --pwfile=password -E UTF8 --no-locale --no-sync -U "
                + USER));
    process = launch();
  }

  private ServerProcess launch() throws IOException {
    // Even without fsync, committed data survives when the process is killed.
    String line =
        "postgres -D data -h 127.0.0.1,127.0.0.2 --unix_socket_directories= --fsync=off --dynamic_shared_memory_type=mmap -p "
            + port;
    if (Files.exists(directory.resolve("server.key"))) {
      line += " --ssl=on --ssl_cert_file=../server.crt --ssl_key_file=../server.key";
    }
    ServerProcess started =
        ServerProcess.start(
            "postgres",
            command(line),
            directory,
            outputLine -> outputLine.contains("ready to accept connections"));
    started.awaitReady();
    return started;
  }

  private static List<String> command(String line) throws IOException {
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      Path home =
          versions
              .filter(version -> Files.exists(version.resolve("bin/initdb")))
              .max(Comparator.naturalOrder())
              .orElseThrow();
      String user = IS_ROOT ? "setpriv --reuid=postgres --regid=postgres --clear-groups " : "";
      return List.of((user + home + "/bin/" + line).split(" "));
    }
  }

  private void run(List<String> command) throws IOException {
    try (var tool = ServerProcess.start(command.getFirst(), command, directory, _ -> false)) {
      if (tool.awaitEnd(TIMEOUT) != 0) {
        throw new IOException(command + " failed:\n" + tool.output());
      }
    }
  }

  public int port() {
    return port;
  }

  public Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port + "/" + DATABASE, USER, PASSWORD);
  }

  /// @return the rows, each with `|` between its values
  public List<String> query(String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet result = statement.getResultSet();
        while (result.next()) {
          List<String> row = new ArrayList<>();
          for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
            row.add(Objects.toString(result.getString(i), ""));
          }
          rows.add(String.join("|", row));
        }
      }
    }
    return rows;
  }

  /// Sends SIGKILL to all of the server's processes and waits for them to exit.
  public void kill() throws IOException {
    signal("STOP"); // freeze the server, so that it neither starts nor reaps child processes
    awaitState(process.pid(), "T");
    List<ProcessHandle> children =
        ProcessHandle.of(process.pid()).orElseThrow().children().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    for (ProcessHandle child : children) {
      // Wait until the killed child has become a zombie (state Z). Until then, it holds shared
      // memory that prevents a restart.
      awaitState(child.pid(), "Z");
    }
    process.kill();
    process.awaitEnd(TIMEOUT);
    process.close();
  }

  private void signal(String name) throws IOException {
    run(List.of("sh", "-c", "kill -" + name + " " + process.pid()));
  }

  private static void awaitState(long pid, String state) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!Files.readString(Path.of("/proc/" + pid + "/stat")).contains(") " + state + " ")) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("The process " + pid + " did not reach the state " + state);
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  /// Restarts the server after [#kill], with the same port and data.
  public void startAgain() throws IOException {
    process = launch();
  }

  @Override
  public void close() throws IOException {
    if (process.isAlive()) {
      signal("INT"); // SIGTERM would wait for all clients to disconnect
      process.awaitEnd(TIMEOUT);
    }
    process.close();
  }
}
