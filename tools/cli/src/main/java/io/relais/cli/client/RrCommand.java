package io.relais.cli.client;

import io.relais.cli.client.PropertyArguments.Packet;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `relais rr`: publishes a request, prints the response and exits.
///
/// Owner: the main thread; the response arrives on the event loop.
@Command(
    name = "rr",
    description = "Publishes a request and waits for the response.",
    exitCodeOnInvalidInput = 1,
    sortOptions = false)
public final class RrCommand implements Callable<Integer> {
  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      parameterConsumer = NextArgument.class,
      description = "Topic of the request.")
  @Nullable String topic;

  @Option(
      names = {"-e", "--response-topic"},
      paramLabel = "TOPIC",
      parameterConsumer = NextArgument.class,
      description = "Topic of the response.")
  @Nullable String responseTopic;

  @Mixin PayloadOptions payload = new PayloadOptions();

  @Option(
      names = {"-q", "--qos"},
      paramLabel = "QOS",
      description = "QoS (default: ${DEFAULT-VALUE}).")
  int qos;

  @Option(
      names = {"-r", "--retain"},
      description = "Set the retain flag of the request.")
  boolean retain;

  @Option(names = "-R", description = "Ignore retained messages.")
  boolean noRetained;

  @Option(
      names = "-W",
      paramLabel = "SECONDS",
      description = "Wait this long for the response. Exit code 27 if there is none.")
  int timeout;

  @Mixin PrintOptions print = new PrintOptions();

  @Mixin ConnectOptions connect = new ConnectOptions();

  private final CompletableFuture<Message> response = new CompletableFuture<>();

  @Override
  public Integer call() throws InterruptedException {
    connect.check(true);
    var to = topic == null ? connect.urlTopic().orElse(null) : topic;
    var replyTopic = responseTopic;
    if (to == null || replyTopic == null || payload.count() != 1) {
      throw connect.usageError(
          "Add the topics of the request (-t) and of the response (-e), and a payload with -m, -f,"
              + " -n or -s.");
    }
    Topics.checkName(to, connect);
    Topics.checkName(replyTopic, connect);
    Topics.checkQos(qos, connect);
    print.check(connect);
    try {
      var properties = connect.properties().message(Packet.PUBLISH).withResponseTopic(replyTopic);
      var request = new Message(to, payload.read(), qos, retain, properties);
      var run = new Run(connect, false, this::onMessage);
      return run.execute(
          link -> {
            var _ = run.await(link.subscribe(List.of(replyTopic), qos, false)).check();
            run.await(link.publish(request));
            var message = run.await(response, timeout);
            print.print(message, Clock.system(ZoneId.systemDefault()), System.out, run::printError);
            return 0;
          });
    } catch (MqttClientException failure) {
      System.err.println("Error: " + failure.getMessage());
      return failure.exitCode();
    }
  }

  private void onMessage(Message message) {
    if (!(noRetained && message.retain())) {
      response.complete(message);
    }
  }
}
