package io.relais.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;

/// Starts the adapter ([Driver]) through which tests control each MQTT client library. The adapter
/// programs under `src/test` are built when first needed.
///
/// Owner: any thread.
final class Drivers {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern JAR_VERSION = Pattern.compile("-(\\d[\\d.]*)\\.jar$");
  private static final Map<Library, List<String>> COMMANDS = new ConcurrentHashMap<>();

  /// The process of each Python or JavaScript client library. An interpreter is slow to start, so
  /// all clients that use the same library share one process.
  private static final Map<Library, DriverProcess> INTERPRETERS = new ConcurrentHashMap<>();

  private Drivers() {}

  static Driver start(ConnectOptions options, ClientEvents events) {
    Library library = options.setup().library();
    return switch (library) {
      case LIBMOSQUITTO, PAHO_C -> new DriverProcess(command(library)).open(options, events);
      case PAHO_PYTHON, PAHO_PYTHON_ASYNCIO, MQTT_JS ->
          INTERPRETERS
              .computeIfAbsent(library, _ -> new DriverProcess(command(library)))
              .open(options, events);
      case PAHO_JAVA ->
          options.setup().version().isV5()
              ? new PahoJava5Driver(options, events)
              : new PahoJava3Driver(options, events);
      case HIVEMQ -> new HiveMqDriver(options, events);
    };
  }

  /// The version of the library that is installed.
  static String version(Library library) {
    return switch (library) {
      case PAHO_JAVA -> jarVersion(MqttAsyncClient.class);
      case HIVEMQ -> jarVersion(MqttClient.class);
      case LIBMOSQUITTO, PAHO_C, PAHO_PYTHON, PAHO_PYTHON_ASYNCIO, MQTT_JS ->
          run(Stream.concat(command(library).stream(), Stream.of("--version")).toList()).strip();
    };
  }

  private static String jarVersion(Class<?> type) {
    String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
    return JAR_VERSION.matcher(jar).results().findFirst().orElseThrow().group(1);
  }

  private static List<String> command(Library library) {
    return COMMANDS.computeIfAbsent(library, Drivers::build);
  }

  private static List<String> build(Library library) {
    return switch (library) {
      case LIBMOSQUITTO -> compile("libmosquitto_driver", "-lmosquitto");
      case PAHO_C -> compile("paho_c_driver", "-lpaho-mqtt3as");
      case PAHO_PYTHON -> python("paho_threaded_driver.py");
      case PAHO_PYTHON_ASYNCIO -> python("paho_asyncio_driver.py");
      case MQTT_JS -> {
        NodePackage node = NodePackage.install("node");
        yield List.of(
            node.interpreter().toString(), node.home().resolve("mqtt_js_driver.mjs").toString());
      }
      case PAHO_JAVA, HIVEMQ -> throw new IllegalArgumentException(library + " runs in this JVM");
    };
  }

  private static List<String> compile(String name, String linkerOption) {
    String program = "target/" + name + System.getProperty("relais.test.fork", "");
    List<String> command = new ArrayList<>(List.of(Tool.require("cc", "gcc").toString()));
    command.addAll(List.of("-std=gnu2x", "-O1", "-Wall", "-Wextra", "-Werror", "-pthread"));
    command.addAll(List.of("src/test/c/driver.c", "src/test/c/" + name + ".c", linkerOption));
    command.addAll(List.of("-o", program));
    run(command);
    return List.of(program);
  }

  /// Only Debian's own interpreter finds Debian's Python packages.
  private static List<String> python(String script) {
    return List.of("/usr/bin/python3", "-B", "src/test/python/" + script);
  }

  private static String run(List<String> command) {
    Tool.Outcome outcome = Tool.run(command, Path.of("."), new byte[0], COMMAND_TIMEOUT);
    assertThat(outcome.exitCode())
        .as(
            "%s printed:%n%s%n`./relais test --suite clients` installs the libraries",
            command, outcome.output())
        .isZero();
    return outcome.output();
  }
}
