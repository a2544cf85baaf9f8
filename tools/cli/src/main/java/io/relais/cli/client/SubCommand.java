package io.relais.cli.client;

import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `relais sub`: subscribes and prints what it receives.
///
/// Owner: the main thread connects and waits; messages are filtered, counted and printed on the
/// event loop.
@Command(
    name = "sub",
    description = "Subscribes to topics and prints the messages.",
    exitCodeOnInvalidInput = 1,
    sortOptions = false)
public final class SubCommand implements Callable<Integer> {
  @Option(
      names = {"-t", "--topic"},
      paramLabel = "FILTER",
      parameterConsumer = NextArgument.class,
      description = "Topic filter to subscribe to. Repeatable.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = {"-T", "--filter-out"},
      paramLabel = "FILTER",
      parameterConsumer = NextArgument.class,
      description = "Do not print messages that match this filter. Repeatable.")
  List<String> filteredOut = new ArrayList<>();

  @Option(
      names = {"-U", "--unsubscribe"},
      paramLabel = "FILTER",
      parameterConsumer = NextArgument.class,
      description = "Unsubscribe from this filter after subscribing. Repeatable.")
  List<String> unsubscribed = new ArrayList<>();

  @Option(
      names = {"-q", "--qos"},
      paramLabel = "QOS",
      description = "QoS (default: ${DEFAULT-VALUE}).")
  int qos;

  @Option(names = "-C", paramLabel = "COUNT", description = "Stop after this many messages.")
  @Nullable Integer count;

  @Option(
      names = "-W",
      paramLabel = "SECONDS",
      description = "Stop after this time, with exit code 27.")
  int timeout;

  @Option(names = "-E", description = "Stop when all subscriptions are acknowledged.")
  boolean endOnceSubscribed;

  @Option(names = "-R", description = "Do not print retained messages.")
  boolean noRetained;

  @Option(
      names = "--retained-only",
      description = "Print only retained messages. Stop at the first other message.")
  boolean retainedOnly;

  @Option(
      names = "--remove-retained",
      description = "Delete the retained messages that arrive, except those that match -T.")
  boolean removeRetained;

  @Option(
      names = "--retain-as-published",
      description = "MQTT 5: keep the retain flag that the publisher set.")
  boolean retainAsPublished;

  @Option(
      names = "--random-filter",
      paramLabel = "PERCENT",
      description = "Print only this percentage of the messages, chosen at random.")
  double percent = 100;

  @Mixin PrintOptions print = new PrintOptions();

  @Mixin DecodeOptions decode = new DecodeOptions();
  @Mixin ConnectOptions connect = new ConnectOptions();

  private final CompletableFuture<Integer> done = new CompletableFuture<>();
  private List<MqttTopicFilter> excludedFilters = List.of();
  private List<String> births = List.of();
  private int printed;
  private @Nullable Run run;

  @Override
  public Integer call() throws InterruptedException {
    connect.check(false);
    connect.urlTopic().ifPresent(topics::add);
    check();
    births = decode.birthFilters(topics);
    excludedFilters = filteredOut.stream().map(MqttTopicFilter::of).toList();
    try {
      var started = new Run(connect, true, this::onMessage);
      run = started;
      return started.execute(link -> work(link, started));
    } catch (MqttClientException failure) {
      System.err.println("Error: " + failure.getMessage());
      return failure.exitCode();
    }
  }

  private void check() {
    if (topics.isEmpty() && unsubscribed.isEmpty()) {
      throw connect.usageError("Add a topic filter to subscribe to (-t).");
    }
    for (var filters : List.of(topics, filteredOut, unsubscribed)) {
      filters.forEach(f -> Topics.checkFilter(f, connect));
    }
    Topics.checkQos(qos, connect);
    if ((count != null && count < 1) || timeout < 0 || percent <= 0 || percent > 100) {
      throw connect.usageError(
          "-C must be at least 1, -W at least 0, and --random-filter between 0 and 100.");
    }
    if (noRetained && retainedOnly) {
      throw connect.usageError("With both -R and --retained-only, there is nothing to print.");
    }
    if (retainAsPublished && !connect.v5()) {
      throw connect.usageError("--retain-as-published needs MQTT 5. Add -V 5.");
    }
    print.check(connect);
    decode.check(connect);
  }

  private int work(Link link, Run started) throws InterruptedException {
    if (!births
        // Ignore the SUBACK. If the server refuses these filters, a warning is printed later for
        // each Sparkplug message whose birth message is unknown.
        .isEmpty()) {
      var _ = started.await(link.subscribe(births, 0, false));
    }
    if (!topics.isEmpty()) {
      var warning = started.await(link.subscribe(topics, qos, retainAsPublished)).check();
      if (warning != null) {
        started.printError("Warning: " + warning);
      }
    }
    if (!unsubscribed.isEmpty()) {
      started.await(link.unsubscribe(unsubscribed));
    }
    return endOnceSubscribed ? 0 : started.await(done, timeout);
  }

  private void onMessage(Message message) {
    var current = run;
    if (done.isDone() || current == null) {
      return;
    }
    decode.observe(message);
    if (matches(births, message) && !matches(topics, message)) {
      return;
    }
    if (retainedOnly && !message.retain()) {
      done.complete(0);
      return;
    }
    var topic = MqttTopic.of(message.topic());
    if (excludedFilters.stream().anyMatch(filter -> filter.matches(topic))) {
      return;
    }
    if (removeRetained && message.retain()) {
      clear(message, current);
    }
    if ((noRetained && message.retain())
        || (percent < 100 && ThreadLocalRandom.current().nextDouble(100) >= percent)) {
      return;
    }
    if (!print.print(
        decode.decoded(message, current::printError),
        Clock.system(ZoneId.systemDefault()),
        System.out,
        current::printError)) {
      done.completeExceptionally(MqttClientException.general("Standard output is closed."));
    }
    printed++;
    if (count != null && printed >= count) {
      done.complete(0);
    }
  }

  private static boolean matches(List<String> filters, Message message) {
    return filters.stream()
        .anyMatch(filter -> io.relais.protocol.Topics.matches(filter, message.topic()));
  }

  private static void clear(Message retained, Run current) {
    var _ =
        current
            .link()
            .publish(Message.of(retained.topic(), new byte[0], 1, true))
            .whenComplete(
                (_, error) -> {
                  if (error != null) {
                    current.printError(
                        "Warning: The retained message of '"
                            + retained.topic()
                            + "' was not cleared: "
                            + error.getMessage());
                  }
                });
  }
}
