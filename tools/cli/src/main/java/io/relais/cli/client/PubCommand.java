package io.relais.cli.client;

import io.relais.cli.client.PropertyArguments.Packet;
import io.relais.cli.text.Windows;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `relais pub`: publishes a message, or one for each line of standard input.
///
/// Owner: the main thread. At most [#WINDOW] messages are unacknowledged at a time, so that a long
/// input is not read into memory.
@Command(
    name = "pub",
    description = "Publishes a message, or one message for each line of standard input.",
    exitCodeOnInvalidInput = 1,
    sortOptions = false)
public final class PubCommand implements Callable<Integer> {
  private static final int WINDOW = 1_000;

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      parameterConsumer = NextArgument.class,
      description = "Topic to publish to.")
  @Nullable String topic;

  @Mixin PayloadOptions payload = new PayloadOptions();

  @Option(
      names = {"-l", "--stdin-line"},
      description = "Publish each line of standard input as a message.")
  boolean lines;

  @Option(
      names = {"-q", "--qos"},
      paramLabel = "QOS",
      description = "QoS (default: ${DEFAULT-VALUE}).")
  int qos;

  @Option(
      names = {"-r", "--retain"},
      description = "Set the retain flag.")
  boolean retain;

  @Option(
      names = "--repeat",
      paramLabel = "COUNT",
      description = "Publish the message this many times.")
  int repeat = 1;

  @Option(
      names = "--repeat-delay",
      paramLabel = "SECONDS",
      description = "Time between repetitions.")
  double repeatDelay;

  @Mixin ConnectOptions connect = new ConnectOptions();

  private final Semaphore window = new Semaphore(WINDOW);
  private final AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();

  @Override
  public Integer call() throws InterruptedException {
    connect.check(false);
    var to = topic == null ? connect.urlTopic().orElse(null) : topic;
    if (to == null) {
      throw connect.usageError("Add a topic to publish to (-t).");
    }
    Topics.checkName(to, connect);
    Topics.checkQos(qos, connect);
    if (payload.count() + (lines ? 1 : 0) != 1) {
      throw connect.usageError("Add a payload with one of -m, -f, -l, -n or -s.");
    }
    if (repeat < 1 || repeatDelay < 0 || (lines && repeat != 1)) {
      throw connect.usageError(
          "--repeat must be at least 1 and --repeat-delay at least 0. Neither works with -l.");
    }
    try {
      var properties = connect.properties().message(Packet.PUBLISH);
      var first = lines ? new byte[0] : payload.read();
      var message = new Message(to, first, qos, retain, properties);
      var run = new Run(connect, lines, _ -> {});
      return run.execute(
          link -> {
            if (lines) {
              publishLines(System.in, message, run);
            } else {
              publishRepeatedly(message, run);
            }
            takeWindow(WINDOW, run);
            return 0;
          });
    } catch (MqttClientException failure) {
      System.err.println("Error: " + failure.getMessage());
      return failure.exitCode();
    }
  }

  private void publishRepeatedly(Message message, Run run) throws InterruptedException {
    for (int n = 0; n < repeat; n++) {
      if (n > 0 && repeatDelay > 0) {
        Thread.sleep(Math.round(repeatDelay * 1000));
      }
      publish(message, run);
    }
  }

  private void publishLines(InputStream input, Message message, Run run)
      throws InterruptedException {
    var line = new ByteArrayOutputStream();
    byte[] chunk = new byte[1 << 16];
    try (input) {
      for (int length = input.read(chunk); length >= 0; length = input.read(chunk)) {
        int start = 0;
        for (int i = 0; i < length; i++) {
          if (chunk[i] == '\n') {
            line.write(chunk, start, i - start);
            publish(message.withPayload(withoutReturn(line.toByteArray())), run);
            line.reset();
            start = i + 1;
          }
        }
        line.write(chunk, start, length - start);
      }
    } catch (IOException e) {
      throw MqttClientException.general("Cannot read standard input: " + e.getMessage());
    }
    if (line.size() > 0) {
      publish(message.withPayload(line.toByteArray()), run);
    }
  }

  private static byte[] withoutReturn(byte[] line) {
    boolean endsWithReturn =
        line.length > 0 && line[line.length - 1] == '\r' && Windows.isRunning();
    return endsWithReturn ? Arrays.copyOf(line, line.length - 1) : line;
  }

  private void publish(Message message, Run run) throws InterruptedException {
    takeWindow(1, run);
    if (connect.debug) {
      run.debug("Publishing " + message.payload().length + " bytes to " + message.topic() + ".");
    }
    var _ =
        run.link()
            .publish(message)
            .whenComplete(
                (_, error) -> {
                  if (error != null) {
                    failed.compareAndSet(null, error);
                  }
                  window.release();
                });
  }

  /// Waits for free slots in the window. Throws if a message or the connection has failed.
  private void takeWindow(int permits, Run run) throws InterruptedException {
    while (!window.tryAcquire(permits, 100, java.util.concurrent.TimeUnit.MILLISECONDS)) {
      run.checkAlive();
    }
    var error = failed.get();
    if (error != null) {
      throw run.explain(error);
    }
  }
}
