package io.relais.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A third-party server on a free loopback port. A test can kill it and restart it with the same
/// port and data.
///
/// Owner: the test thread.
public final class RealServer implements AutoCloseable {
  private final String scheme;
  private final int port;
  private final Supplier<ServerProcess> launcher;
  private ServerProcess process;

  /// Starts the server and waits until it is ready.
  public RealServer(String scheme, int port, Supplier<ServerProcess> launcher) {
    this.scheme = scheme;
    this.port = port;
    this.launcher = launcher;
    process = launcher.get();
    process.awaitReady();
  }

  /// Starts Mosquitto, which allows anonymous clients unless an option says otherwise.
  public static RealServer mosquitto(Path directory, String... options) throws IOException {
    int port = ServerProcess.freePort();
    Files.writeString(
        directory.resolve("mosquitto.conf"),
        "user %s\nlistener %d 127.0.0.1\nallow_anonymous true\nmax_queued_messages 1000000\n%s\n"
            .formatted(System.getProperty("user.name"), port, String.join("\n", options)));
    return new RealServer(
        "mqtt",
        port,
        () ->
            ServerProcess.start(
                "mosquitto",
                List.of("mosquitto", "-c", "mosquitto.conf"),
                directory,
                MosquittoProcess::isReadyLine));
  }

  /// Starts Redis, configured to sync each write.
  public static RealServer redis(Path directory, String... options) throws IOException {
    int port = ServerProcess.freePort();
    Files.writeString(
        directory.resolve("redis.conf"),
        "bind 127.0.0.1\nport %d\nsave ''\nappendonly yes\nappendfsync always\n%s\n"
            .formatted(port, String.join("\n", options)));
    return new RealServer(
        "redis",
        port,
        () ->
            ServerProcess.start(
                "redis",
                List.of("redis-server", "redis.conf"),
                directory,
                line -> line.contains("Ready to accept")));
  }

  /// Starts MariaDB, which also listens on 127.0.0.2.
  ///
  /// @param setup SQL statements to run at each start, one per line
  public static RealServer mariaDb(Path directory, String setup, String... options)
      throws IOException {
    int port = ServerProcess.freePort();
    Files.writeString(directory.resolve("setup.sql"), setup);
    Files.writeString(
        directory.resolve("my.cnf"),
        """
        [mysqld]
        datadir=%1$s/data
        socket=socket
        port=%2$d
        bind-address=127.0.0.1,127.0.0.2
        skip-name-resolve
        debug-no-sync
        innodb-buffer-pool-size=16M
        innodb-log-file-size=4M
        %3$s
        """
            .formatted(directory, port, String.join("\n", options)));
    String file = "--defaults-file=" + directory.resolve("my.cnf");
    String user = "--user=" + System.getProperty("user.name");
    prepare(directory, List.of("mariadb-install-db", file, user, "--skip-test-db", "--force"));
    List<String> command =
        List.of("/usr/sbin/mariadbd", file, user, "--init-file=" + directory.resolve("setup.sql"));
    return new RealServer(
        "mysql",
        port,
        () ->
            ServerProcess.start(
                "mariadb", command, directory, line -> line.contains("ready for connections")));
  }

  /// Starts Oracle's MySQL.
  ///
  /// @param setup SQL statements to run at each start, one per line
  public static RealServer mySql(Path program, Path directory, String setup, String... options)
      throws IOException {
    int port = ServerProcess.freePort();
    Files.writeString(directory.resolve("setup.sql"), setup);
    Files.writeString(
        directory.resolve("my.cnf"),
        """
        [mysqld]
        datadir=%1$s/data
        socket=socket
        port=%2$d
        bind-address=127.0.0.1
        user=%3$s
        skip-mysqlx
        skip-log-bin
        performance-schema=off
        innodb-flush-method=nosync
        innodb-buffer-pool-size=32M
        innodb-redo-log-capacity=16M
        %4$s
        """
            .formatted(
                directory, port, System.getProperty("user.name"), String.join("\n", options)));
    String server = program.toRealPath().toString();
    String file = "--defaults-file=" + directory.resolve("my.cnf");
    prepare(directory, List.of(server, file, "--initialize-insecure"));
    List<String> command = List.of(server, file, "--init-file=" + directory.resolve("setup.sql"));
    return new RealServer(
        "mysql",
        port,
        () ->
            ServerProcess.start(
                "mysql", command, directory, line -> line.contains("ready for connections")));
  }

  /// Starts OpenLDAP with the suffix `dc=example`. It also listens on 127.0.0.2.
  ///
  /// @param tlsPort the port for `ldaps`
  /// @param entries the initial entries as LDIF
  /// @param options global lines of slapd.conf
  public static RealServer slapd(Path directory, int tlsPort, String entries, String... options)
      throws IOException {
    int port = ServerProcess.freePort();
    Files.writeString(directory.resolve("entries.ldif"), entries);
    Files.writeString(
        directory.resolve("slapd.conf"),
        """
        include /etc/ldap/schema/core.schema
        include /etc/ldap/schema/cosine.schema
        modulepath /usr/lib/ldap
        moduleload back_mdb
        %s
        database mdb
        suffix dc=example
        directory %s
        """
            .formatted(String.join("\n", options), directory));
    prepare(directory, List.of("/usr/sbin/slapadd", "-f", "slapd.conf", "-l", "entries.ldif"));
    String urls =
        "ldap://127.0.0.1:%1$d ldap://127.0.0.2:%1$d ldaps://127.0.0.1:%2$d ldaps://127.0.0.2:%2$d"
            .formatted(port, tlsPort);
    List<String> command = List.of("/usr/sbin/slapd", "-d", "none", "-f", "slapd.conf", "-h", urls);
    return new RealServer(
        "ldap",
        port,
        () ->
            ServerProcess.start(
                "slapd", command, directory, line -> line.contains("slapd starting")));
  }

  private static void prepare(Path directory, List<String> command) throws IOException {
    try (var tool = ServerProcess.start(command.getFirst(), command, directory, _ -> true)) {
      if (tool.awaitEnd(Duration.ofMinutes(5)) != 0) {
        throw new IOException(tool.output());
      }
    }
  }

  /// Starts RabbitMQ with the user `guest`.
  public static RealServer rabbitMq(Path directory, String... options) throws IOException {
    int port = ServerProcess.freePort();
    Files.writeString(
        directory.resolve("rabbitmq.conf"),
        "listeners.tcp.1 = 127.0.0.1:%d\n%s\n".formatted(port, String.join("\n", options)));
    Map<String, String> environment =
        Map.of(
            "HOME",
            directory.toString(),
            "RABBITMQ_NODENAME",
            "test@localhost",
            "RABBITMQ_MNESIA_BASE",
            directory + "/data",
            "RABBITMQ_LOG_BASE",
            directory.toString(),
            "RABBITMQ_LOGS",
            "-",
            "RABBITMQ_CONFIG_FILE",
            directory + "/rabbitmq.conf",
            "RABBITMQ_ENABLED_PLUGINS_FILE",
            directory + "/plugins",
            "RABBITMQ_DIST_PORT",
            String.valueOf(port + 100),
            "ERL_EPMD_PORT",
            String.valueOf(ServerProcess.freePort()),
            "ERL_FLAGS",
            "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}");
    // Start epmd as a child of the server, because Erlang would otherwise start an epmd that never
    // exits.
    List<String> command =
        List.of("sh", "-c", "epmd -address 127.0.0.1 & exec /usr/lib/rabbitmq/bin/rabbitmq-server");
    return new RealServer(
        "amqp",
        port,
        () ->
            ServerProcess.start(
                "rabbitmq",
                command,
                directory,
                environment,
                line -> line.contains("Server startup complete")));
  }

  /// Starts one Kafka broker from the test's class path.
  ///
  /// @param options lines that override the broker's properties. `{port}` is replaced by the
  ///   broker's port, and `{control}` by the controller's port
  public static RealServer kafka(Path directory, String... options) throws IOException {
    int port = ServerProcess.freePort();
    String properties =
        """
      process.roles=broker,controller
      node.id=1
      controller.quorum.voters=1@127.0.0.1:{control}
      controller.listener.names=CONTROLLER
      listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{control}
      log.dirs=data
      offsets.topic.replication.factor=1
      offsets.topic.num.partitions=1
      group.initial.rebalance.delay.ms=0
      log.cleaner.dedupe.buffer.size=2097152
      broker.heartbeat.interval.ms=500
      broker.session.timeout.ms=4000
      """
            + String.join("\n", options);
    Files.writeString(
        directory.resolve("kafka.properties"),
        properties
            .replace("{port}", String.valueOf(port))
            .replace("{control}", String.valueOf(port + 100)));
    Files.writeString(
        directory.resolve("logback.xml"),
        """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %m%n</pattern></encoder></appender>
        <logger name="kafka.server.KafkaRaftServer" level="info"/>
        <root level="warn"><appender-ref ref="out"/></root>
      </configuration>
      """);
    prepare(
        directory,
        java("kafka.tools.StorageTool format -t cmVsYWlzLXRlc3QtMDAwMQ -c kafka.properties"));
    return new RealServer(
        "kafka",
        port,
        () ->
            ServerProcess.start(
                "kafka",
                java("kafka.Kafka kafka.properties"),
                directory,
                line -> line.contains("Kafka Server started")));
  }

  private static List<String> java(String arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Dlogback.configurationFile=logback.xml",
                "-cp",
                System.getProperty("java.class.path")));
    command.addAll(List.of(arguments.split(" ", -1)));
    return command;
  }

  public int port() {
    return port;
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  public String url() {
    return scheme + "://127.0.0.1:" + port;
  }

  public ServerProcess process() {
    return process;
  }

  /// Sends SIGKILL to the server and its child processes, and waits for the server to exit.
  public void kill() {
    if (process.isAlive()) {
      List<ProcessHandle> children =
          ProcessHandle.of(process.pid()).stream().flatMap(ProcessHandle::descendants).toList();
      process.kill();
      children.forEach(ProcessHandle::destroyForcibly);
      process.awaitEnd(Duration.ofMinutes(1));
    }
    process.close();
  }

  public void startAgain() {
    process = launcher.get();
    process.awaitReady();
  }

  @Override
  public void close() {
    kill();
  }
}
