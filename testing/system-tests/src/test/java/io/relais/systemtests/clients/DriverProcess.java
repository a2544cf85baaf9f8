package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// A process that drives a library written in another language. It exits with this JVM at the
/// latest. With `--version`, it only prints the version of its library.
///
/// Each command and each event is one line of tab-separated fields. The first field is a handle
/// that identifies the client. Payloads are hexadecimal, except for the will's payload.
///
/// | command | events |
/// |---|---|
/// | `open HOST PORTS TRANSPORT VERSION CLIENT_ID SESSION_EXPIRY CA_FILE USERNAME PASSWORD WILL_TOPIC WILL_PAYLOAD` | `connected` or `refused CODE`, for each CONNACK |
/// | `subscribe FILTER QOS` | `subscribed` |
/// | `publish TOPIC QOS RETAIN PAYLOAD...` | `published`, for each payload |
/// | `close` | `closed` |
/// | at any time | `message TOPIC QOS RETAIN PAYLOAD`, `disconnected REASON`, `error TEXT` |
///
/// Owner: any thread. One thread writes the commands, and another reads the events.
final class DriverProcess {
  private static final HexFormat HEX = HexFormat.of();

  private final Process process;
  private final Map<String, ClientEvents> clients = new ConcurrentHashMap<>();

  /// Writes commands on a separate thread, because a write blocks while the library is stuck.
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  DriverProcess(List<String> command) {
    try {
      process = new ProcessBuilder(command).start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + command, e);
    }
    // Kill the driver when this JVM exits. If its library hangs, the driver does not notice that
    // its standard input has closed.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    // Use platform threads, because reading a process's pipe would block a virtual thread's
    // carrier.
    Thread.ofPlatform().daemon().start(this::readEvents);
    Thread.ofPlatform().daemon().start(this::readErrors);
  }

  Driver open(ConnectOptions options, ClientEvents events) {
    String handle = ConnectOptions.uniqueName();
    clients.put(handle, events);
    ConnectOptions.Login login = options.login();
    ConnectOptions.Will will = options.will();
    send(
        handle,
        "open",
        ConnectOptions.HOST,
        options.ports().stream().map(String::valueOf).collect(joining(",")),
        options.setup().transport().label(),
        options.setup().version().level(),
        options.clientId(),
        options.sessionExpirySeconds(),
        options.caFile(),
        login == null ? "" : login.username(),
        login == null ? "" : login.password(),
        will == null ? "" : will.topic(),
        will == null ? "" : will.payload());
    return new Driver() {
      @Override
      public void subscribe(String filter, int qos) {
        send(handle, "subscribe", filter, qos);
      }

      @Override
      public void publish(String topic, int qos, boolean retain, List<byte[]> payloads) {
        String encoded = payloads.stream().map(HEX::formatHex).collect(joining("\t"));
        send(handle, "publish", topic, qos, retain ? 1 : 0, encoded);
      }

      @Override
      public void close() {
        send(handle, "close");
      }
    };
  }

  private void send(Object... fields) {
    String line = Stream.of(fields).map(String::valueOf).collect(joining("\t", "", "\n"));
    writer.execute(
        () -> {
          try {
            process.getOutputStream().write(line.getBytes(UTF_8));
            process.getOutputStream().flush();
          } catch (IOException e) {
            reportToAll("the driver takes no commands: " + e.getMessage());
          }
        });
  }

  private void readEvents() {
    process.inputReader(UTF_8).lines().forEach(line -> dispatch(line.split("\t", -1)));
    reportToAll("the driver exited with code " + process.onExit().join().exitValue());
  }

  private void dispatch(String[] fields) {
    ClientEvents events = clients.get(fields[0]);
    if (events == null) {
      return; // A library may still report the end of its connection after `closed`.
    }
    switch (fields[1]) {
      case "connected" -> events.onConnected();
      case "refused" -> events.onRefused(Integer.parseInt(fields[2]));
      case "disconnected" -> events.onDisconnected(fields[2]);
      case "subscribed" -> events.onSubscribed();
      case "published" -> events.onPublished();
      case "message" ->
          events.onMessage(
              new Message(
                  fields[2],
                  HEX.parseHex(fields[5]),
                  Integer.parseInt(fields[3]),
                  fields[4].equals("1")));
      case "error" -> events.onError(fields[2]);
      case "closed" -> {
        clients.remove(fields[0]);
        events.onClosed();
      }
      default -> events.onError("unknown event: " + String.join(" ", fields));
    }
  }

  /// Copies the driver's standard error to the test log, because its lines do not identify a
  /// client.
  private void readErrors() {
    process.errorReader(UTF_8).lines().forEach(System.err::println);
  }

  private void reportToAll(String problem) {
    clients.values().forEach(events -> events.onError(problem));
  }
}
