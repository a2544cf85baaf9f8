package io.relais.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A broker that the benchmarks put under load. To add another broker, add a record.
sealed interface Broker {
  String name();

  /// Returns the features that this broker lacks. Scenarios that need any of them are skipped for
  /// this broker.
  Set<Need> lacks();

  /// A broker that the benchmark starts and stops itself, once for every measurement.
  sealed interface Launched extends Broker {
    /// Returns a command that prints the broker's version on a line that matches [#versionLine].
    /// For Relais, the command also builds everything that a start needs.
    List<String> versionCommand();

    Pattern versionLine();

    Launch launch(Seat seat) throws IOException;

    /// Returns a copy with additional settings if this broker is Relais or mosquitto, and otherwise
    /// this broker.
    default Launched with(List<String> relaisSettings, List<String> mosquittoSettings) {
      if (this instanceof Relais relais) {
        return new Relais(
            name(),
            relais.launcher(),
            join(relais.settings(), relaisSettings),
            relais.jvmOptions(),
            relais.environment());
      }
      return this instanceof Mosquitto mosquitto
          ? new Mosquitto(mosquitto.executable(), join(mosquitto.settings(), mosquittoSettings))
          : this;
    }

    private static List<String> join(List<String> usual, List<String> more) {
      return Stream.concat(usual.stream(), more.stream()).toList();
    }
  }

  /// A broker that is already running. Its CPU and memory use are measured only if its process ID
  /// is known.
  record Existing(String name, String host, int port, OptionalLong pid) implements Broker {
    @Override
    public Set<Need> lacks() {
      return EnumSet.of(Need.TLS, Need.WEBSOCKET);
    }
  }

  /// The resources for one start of a broker: its own directory, and ports that were free.
  record Seat(Path directory, int port, int adminPort) {}

  /// The command and the environment that start a broker. The broker is ready once a line of its
  /// output matches `ready`.
  record Launch(List<String> command, Map<String, String> environment, Pattern ready) {
    public Launch {
      command = List.copyOf(command);
      environment = Map.copyOf(environment);
    }
  }

  /// Relais, started through its launcher, with the default configuration except for `settings`.
  record Relais(
      String name,
      Path launcher,
      List<String> settings,
      String jvmOptions,
      Map<String, String> environment)
      implements Launched {
    public Relais {
      settings = List.copyOf(settings);
      environment = Map.copyOf(environment);
    }

    Relais(String name, Path launcher, List<String> settings, String jvmOptions) {
      this(name, launcher, settings, jvmOptions, Map.of());
    }

    /// Returns a copy whose initial administrator, `admin`, has the given password and does not
    /// have to change it.
    Relais administeredBy(String password) {
      return new Relais(
          name, launcher, settings, jvmOptions, Map.of("RELAIS_ADMIN_PASSWORD", password));
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.noneOf(Need.class);
    }

    @Override
    public List<String> versionCommand() {
      return List.of(launcher.toString(), "--version");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^relais \\S+ \\(java");
    }

    @Override
    public Launch launch(Seat seat) {
      List<String> command = new ArrayList<>(List.of(launcher.toString(), "start"));
      List<String> all = new ArrayList<>();
      if (settings.stream().anyMatch(setting -> setting.startsWith("listeners.0."))) {
        // Set the addresses through settings, because --listen would discard the other listener
        // settings.
        all.add("listeners.0.bind=127.0.0.1:" + seat.port());
        all.add("listeners.1.bind=127.0.0.1:0"); // any port, as the default may be in use
      } else {
        command.addAll(List.of("--listen", "tcp://127.0.0.1:" + seat.port()));
      }
      all.add("data=" + seat.directory().resolve("data"));
      all.add("admin.bind=127.0.0.1:" + seat.adminPort());
      all.addAll(settings);
      all.forEach(setting -> command.addAll(List.of("--set", setting)));
      String inherited = System.getenv().getOrDefault("RELAIS_JVM_OPTIONS", "");
      Map<String, String> variables = new HashMap<>(environment);
      variables.put("RELAIS_JVM_OPTIONS", (inherited + " " + jvmOptions).strip());
      return new Launch(command, variables, Pattern.compile("^Relais is ready"));
    }
  }

  /// Debian's mosquitto, with queues that never drop messages. `settings` holds additional lines
  /// for its configuration file.
  record Mosquitto(String executable, List<String> settings) implements Launched {
    /// Settings that keep everything in memory, with the same in-flight window as the load
    /// generator.
    static final List<String> IN_MEMORY = List.of("persistence false", "max_inflight_messages 100");

    /// Settings for persistence. mosquitto then saves its data at shutdown, and after every
    /// `autosave_interval` (half an hour).
    static final List<String> STORING =
        List.of("persistence true", "max_queued_bytes 0", "max_inflight_messages 65535");

    public Mosquitto {
      settings = List.copyOf(settings);
    }

    @Override
    public String name() {
      return "mosquitto";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.noneOf(Need.class);
    }

    @Override
    public List<String> versionCommand() {
      return List.of(executable, "-h");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^mosquitto version ");
    }

    @Override
    public Launch launch(Seat seat) throws IOException {
      Path configuration = seat.directory().resolve("mosquitto.conf");
      Path stored = Files.createDirectories(seat.directory().resolve("data"));
      Files.writeString(
          configuration,
          """
          listener %d 127.0.0.1
          allow_anonymous true
          set_tcp_nodelay true
          max_queued_messages 0
          persistence_location %s/
          connection_messages false
          log_dest stderr
          log_type error
          log_type warning
          log_type information
          user %s
          %s
          """
              .formatted(
                  seat.port(),
                  stored,
                  System.getProperty("user.name"),
                  String.join("\n", settings)));
      return new Launch(
          List.of(executable, "-c", configuration.toString()),
          Map.of(),
          Pattern.compile("mosquitto version \\S+ running"));
    }
  }

  /// Debian's InfluxDB 1. It is not a broker, but it starts and stops like one.
  ///
  /// @param compressesWhenIdle whether InfluxDB compresses its write-ahead log after two idle
  ///   seconds instead of the usual ten minutes
  record Influx(boolean compressesWhenIdle) implements Launched {
    Influx() {
      this(true);
    }

    @Override
    public String name() {
      return "influxd";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.allOf(Need.class);
    }

    @Override
    public List<String> versionCommand() {
      return List.of("influxd", "version");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^InfluxDB ");
    }

    @Override
    public Launch launch(Seat seat) throws IOException {
      Files.writeString(
          seat.directory().resolve("influxdb.conf"),
          """
          reporting-disabled = true
          bind-address = "127.0.0.1:0"
          [meta]
          dir = "%1$s/meta"
          [data]
          dir = "%1$s/data"
          wal-dir = "%1$s/wal"
          query-log-enabled = false
          cache-snapshot-write-cold-duration = "%3$s"
          [monitor]
          store-enabled = false
          [http]
          bind-address = "127.0.0.1:%2$s"
          log-enabled = false
          """
              .formatted(seat.directory(), seat.port(), compressesWhenIdle ? "2s" : "10m"));
      return new Launch(
          List.of("influxd", "-config", "influxdb.conf"),
          Map.of(),
          Pattern.compile("Listening for signals"));
    }
  }

  /// HiveMQ Community Edition, started through `load/peers/hivemq/HiveMqNode.java`, with the JVM's
  /// default heap size and garbage collector.
  ///
  /// @param classes the directory with the classes that `load/peers/prepare.sh` compiled, and with
  ///   the `classpath` file
  /// @param persistence HiveMQ's persistence mode: `file` or `in-memory`
  record HiveMq(Path java, Path classes, String persistence) implements Launched {
    private static final List<String> OPENED =
        List.of("java.base/java.lang", "java.base/java.nio", "java.base/sun.nio.ch");

    @Override
    public String name() {
      return "hivemq";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.of(Need.TLS, Need.WEBSOCKET);
    }

    @Override
    public List<String> versionCommand() {
      return inClassPath(classes, "hivemq-community-edition-embedded");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^hivemq-community-edition-embedded-\\d");
    }

    @Override
    public Launch launch(Seat seat) throws IOException {
      Path folder = Files.createDirectories(seat.directory().resolve("conf"));
      Files.writeString(
          folder.resolve("config.xml"),
          """
          <?xml version="1.0"?>
          <hivemq>
            <listeners>
              <tcp-listener><port>%d</port><bind-address>127.0.0.1</bind-address></tcp-listener>
            </listeners>
            <persistence><mode>%s</mode></persistence>
            <mqtt>
              <queued-messages><max-queue-size>100000000</max-queue-size></queued-messages>
              <receive-maximum><server-receive-maximum>65535</server-receive-maximum></receive-maximum>
            </mqtt>
            <anonymous-usage-statistics><enabled>false</enabled></anonymous-usage-statistics>
          </hivemq>
          """
              .formatted(seat.port(), persistence));
      List<String> command = new ArrayList<>(List.of(java.toString()));
      command.addAll(
          List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
      OPENED.forEach(part -> command.addAll(List.of("--add-opens", part + "=ALL-UNNAMED")));
      command.addAll(List.of("--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED", "-cp"));
      command.add(classPath(classes));
      command.addAll(List.of("HiveMqNode", seat.directory().toString()));
      return new Launch(command, Map.of(), Pattern.compile("^HiveMQ is ready"));
    }
  }

  /// Moquette without persistence, started through `load/peers/moquette/MoquetteNode.java`, with
  /// the JVM's default heap size and garbage collector.
  ///
  /// @param classes the directory with the classes that `load/peers/prepare.sh` compiled, and with
  ///   the `classpath` file
  record Moquette(Path java, Path classes) implements Launched {
    @Override
    public String name() {
      return "moquette";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.of(Need.MQTT_5, Need.SHARED_SUBSCRIPTIONS, Need.TLS, Need.WEBSOCKET);
    }

    @Override
    public List<String> versionCommand() {
      return inClassPath(classes, "moquette-broker");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^moquette-broker-\\d");
    }

    @Override
    public Launch launch(Seat seat) throws IOException {
      Files.writeString(
          seat.directory().resolve("moquette.properties"),
          """
          host=127.0.0.1
          port=%d
          allow_anonymous=true
          persistence_enabled=false
          data_path=%s
          session_queue_size=1000000
          netty.mqtt.message_size=268435455
          telemetry_enabled=false
          """
              .formatted(seat.port(), Files.createDirectories(seat.directory().resolve("data"))));
      List<String> command = new ArrayList<>(List.of(java.toString()));
      command.addAll(
          List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
      command.addAll(List.of("-cp", classPath(classes)));
      command.addAll(List.of("MoquetteNode", seat.directory().toString()));
      return new Launch(command, Map.of(), Pattern.compile("^Moquette is ready"));
    }
  }

  /// Debian's NATS with its MQTT listener. QoS 1, sessions and retained messages go through
  /// JetStream, which stores them only in files.
  record Nats(String executable) implements Launched {
    @Override
    public String name() {
      return "nats";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.of(
          Need.MQTT_5, Need.QOS_2, Need.SHARED_SUBSCRIPTIONS, Need.TLS, Need.WEBSOCKET);
    }

    @Override
    public List<String> versionCommand() {
      return List.of(executable, "--version");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^nats-server: v\\d");
    }

    @Override
    public Launch launch(Seat seat) throws IOException {
      Path configuration = seat.directory().resolve("nats.conf");
      // NATS limits the sum of max_ack_pending over all subscriptions of a session to 65535, and
      // counts a subscription that ends with `#` twice. So the value must stay below half of that
      // limit.
      Files.writeString(
          configuration,
          """
          server_name: side-by-side
          listen: "127.0.0.1:%d"
          max_connections: 100000
          max_pending: 1GB
          write_deadline: "60s"
          jetstream {
            store_dir: "%s"
            max_memory_store: 4GB
            max_file_store: 64GB
          }
          mqtt {
            listen: "127.0.0.1:%d"
            max_ack_pending: 30000
          }
          """
              .formatted(
                  seat.adminPort(),
                  Files.createDirectories(seat.directory().resolve("data")),
                  seat.port()));
      return new Launch(
          List.of(executable, "-c", configuration.toString()),
          Map.of(),
          Pattern.compile("Server is ready"));
    }
  }

  /// A RabbitMQ 4 node with quorum queues. The node is named after its directory.
  ///
  /// @param server the `rabbitmq-server` script
  /// @param members the names of all nodes in the cluster
  /// @param epmdPort the port of Erlang's port mapper, through which the nodes find each other
  record RabbitMq(Path server, List<String> members, int epmdPort) implements Launched {
    static RabbitMq onPath() throws IOException {
      for (String folder : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
        Path link = Path.of(folder, "rabbitmq-server");
        if (Files.isExecutable(link)) {
          var found =
              new RabbitMq(link.toRealPath().resolveSibling("rabbitmq-server"), List.of(), 0);
          // Skip Debian's wrapper script, which has no plugins directory next to it. The wrapper
          // would run RabbitMQ as the user of the system service.
          if (Files.isDirectory(found.plugins())) {
            return found;
          }
        }
      }
      throw new UsageException(
          "rabbitmq-server 4 is not on PATH: run 'micromamba create -y -p DIR --override-channels -c conda-forge rabbitmq-server=4', and put DIR/bin first on PATH");
    }

    private Path plugins() {
      return server.resolveSibling("../plugins");
    }

    @Override
    public String name() {
      return "rabbitmq";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.of(Need.QOS_2, Need.SHARED_SUBSCRIPTIONS, Need.TLS, Need.WEBSOCKET);
    }

    @Override
    public List<String> versionCommand() {
      return List.of("ls", plugins().toString());
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^rabbit-4");
    }

    @Override
    public Launch launch(Seat seat) throws IOException {
      Path home = seat.directory();
      List<String> settings = new ArrayList<>();
      settings.add("listeners.tcp = none");
      settings.add("mqtt.listeners.tcp.1 = 127.0.0.1:" + seat.port());
      settings.add("mqtt.durable_queue_type = quorum");
      settings.add("distribution.listener.interface = 127.0.0.1");
      settings.add("cluster_formation.peer_discovery_backend = classic_config");
      for (String member : members) {
        settings.add(
            "cluster_formation.classic_config.nodes.%1$s = %1$s@localhost".formatted(member));
      }
      Files.write(home.resolve("rabbitmq.conf"), settings);
      Files.writeString(home.resolve("plugins"), "[rabbitmq_mqtt].\n");
      Map<String, String> variables = new HashMap<>();
      // The HOME directory contains the Erlang cookie that the nodes of the cluster share.
      variables.put("HOME", String.valueOf(home.getParent()));
      variables.put("ERL_EPMD_ADDRESS", "127.0.0.1");
      variables.put("ERL_EPMD_PORT", "" + epmdPort);
      variables.put("ERL_AFLAGS", "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}");
      variables.put("RABBITMQ_ALLOW_INPUT", "true"); // makes the script `exec` the node
      variables.put("RABBITMQ_NODENAME", home.getFileName() + "@localhost");
      variables.put("RABBITMQ_DIST_PORT", "" + seat.adminPort());
      variables.put("RABBITMQ_CONF_ENV_FILE", "/dev/null");
      variables.put("RABBITMQ_CONFIG_FILE", home + "/rabbitmq.conf");
      variables.put("RABBITMQ_ADVANCED_CONFIG_FILE", home + "/none.config");
      variables.put("RABBITMQ_ENABLED_PLUGINS_FILE", home + "/plugins");
      variables.put("RABBITMQ_MNESIA_BASE", home + "/data");
      variables.put("RABBITMQ_LOG_BASE", home + "-logs");
      return new Launch(
          List.of(server.toString(), "-noinput"),
          variables,
          Pattern.compile("completed with \\d+ plugins"));
    }
  }

  /// The minimal relay in `load/Floor.java`, which shows what relaying costs in Java when a broker
  /// does nothing else.
  record Floor(Path java, Path classes) implements Launched {
    @Override
    public String name() {
      return "floor";
    }

    @Override
    public Set<Need> lacks() {
      return EnumSet.complementOf(EnumSet.of(Need.QOS_2));
    }

    @Override
    public List<String> versionCommand() {
      return List.of(java.toString(), "-version");
    }

    @Override
    public Pattern versionLine() {
      return Pattern.compile("^openjdk version ");
    }

    @Override
    public Launch launch(Seat seat) {
      List<String> command = new ArrayList<>(List.of(java.toString()));
      command.addAll(List.of("-XX:+UseSerialGC", "-XX:+UseCompactObjectHeaders", "-Xmx1g"));
      command.addAll(List.of("-cp", classes.toString(), "Floor", Integer.toString(seat.port())));
      return new Launch(command, Map.of(), Pattern.compile("^Floor is ready"));
    }
  }

  /// Returns the class path of a third-party broker from Maven Central: its compiled main class and
  /// its libraries.
  private static String classPath(Path classes) throws IOException {
    return classes + ":" + Files.readString(classes.resolve("classpath")).strip();
  }

  /// Returns a command that finds a broker's jar in the `classpath` file and prints the jar's name
  /// and version. The version is not available anywhere else.
  private static List<String> inClassPath(Path classes, String artifact) {
    return List.of(
        "grep", "-o", artifact + "-[0-9.]*[0-9]", classes.resolve("classpath").toString());
  }
}
