package io.relais.features.alarms;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Channel;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.TokenBucket;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.delivery.SingleDelivery;
import io.relais.telemetry.rule.Texts;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sentences that wait in the store for their channels. Each channel sends on its own, and
/// joins what has gathered into one message.
///
/// Owner: the thread of [Notifier]. Any thread may call [#problems]. Limits: [#BURST] messages at
/// once and then one a minute for each channel, [#WAITING_MAX] and [#KEPT_MILLIS].
final class NotificationQueue {
  private static final Logger LOG = LoggerFactory.getLogger(NotificationQueue.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));
  private static final int BURST = 10;
  private static final int WAITING_MAX = 1_000;
  private static final long MINUTE_MILLIS = 60_000;
  private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

  /// Discord takes 2,000 characters, and ntfy and Telegram about twice as many.
  private static final int MESSAGE_BYTES_MAX = 1_500;

  record Waiting(String channel, String text, long millis) {}

  /// See [Messenger#send].
  interface Sender {
    @Nullable String send(Channel channel, String text) throws IOException, InterruptedException;
  }

  private final class Line {
    final @Nullable Channel channel;
    final SingleDelivery delivery = new SingleDelivery(clock, BACKOFF, new SplittableRandom(), 0);
    @Nullable FutureTask<Map<String, Waiting>> sending;
    final TokenBucket rate = new TokenBucket(clock, BURST, Duration.ofMinutes(1));

    Line(@Nullable Channel channel) {
      this.channel = channel;
    }
  }

  private final DocumentStore store;
  private final Clock clock;
  private final Sender sender;
  private final DocumentCollection<Waiting> documents;
  private final Map<String, Line> lines = new ConcurrentHashMap<>();
  private final Executor threads;

  /// @param threads run the sender
  NotificationQueue(DocumentStore store, Clock clock, Sender sender, Executor threads) {
    this.store = store;
    this.clock = clock;
    this.sender = sender;
    this.threads = threads;
    documents = new DocumentCollection<>(store, "notifications", Waiting.class);
  }

  /// @param key a waiting sentence with the same one is replaced, so a value that swings fills
  ///   nothing
  void add(String channel, String key, String text) {
    if (documents.ids().subSet(channel + "/", channel + "0").size() < WAITING_MAX) {
      documents.put(
          channel + "/" + key,
          new Waiting(channel, Texts.name(Texts.cut(text, 400)), store.logTimeMillis()));
    } else {
      LOG.warn("The channel {} misses an alarm, because {} are waiting", channel, WAITING_MAX);
    }
  }

  boolean isIdle() {
    return documents.isEmpty() && problems().isEmpty();
  }

  /// Forgets what has arrived. A node that no longer leads does this too.
  void settle() {
    for (Line line : lines.values()) {
      var sending = line.sending;
      if (sending != null && sending.isDone()) {
        if (sending.state() == Future.State.SUCCESS) {
          documents.dropAll(
              sending.resultNow().entrySet().stream()
                  .filter(one -> one.getValue().equals(documents.get(one.getKey())))
                  .map(Map.Entry::getKey)
                  .toList());
          line.delivery.onAnswer(Answer.TAKEN);
          var _ = line.rate.take();
        } else {
          line.delivery.onAnswer(
              new Answer.NoAnswer(String.valueOf(sending.exceptionNow().getMessage())));
        }
        line.sending = null;
      }
    }
  }

  /// @param named the channels that alarms name, which may not exist
  void send(Map<String, Channel> channels, Set<String> named) {
    long now = store.logTimeMillis();
    Map<String, Map<String, Waiting>> byChannel =
        waiting(name -> channels.containsKey(name) || named.contains(name), now);
    lines.forEach(
        (name, line) -> {
          boolean hasChanged = !Objects.equals(line.channel, channels.get(name));
          boolean hasOldProblem = line.delivery.problem() != null && !byChannel.containsKey(name);
          if (line.sending == null && (hasChanged || hasOldProblem)) {
            lines.remove(name);
          }
        });
    byChannel.forEach(
        (name, waiting) ->
            sendIfDue(
                lines.computeIfAbsent(name, _ -> new Line(channels.get(name))), waiting, now));
  }

  /// By channel and ID. Drops what is too old, or has no channel.
  private Map<String, Map<String, Waiting>> waiting(Predicate<String> isChannel, long now) {
    Map<String, Map<String, Waiting>> byChannel = new HashMap<>();
    for (var document : documents.all().entrySet()) {
      Waiting sentence = document.getValue();
      if (now - sentence.millis < KEPT_MILLIS && isChannel.test(sentence.channel)) {
        byChannel
            .computeIfAbsent(sentence.channel, _ -> new HashMap<>())
            .put(document.getKey(), sentence);
      } else {
        LOG.warn(
            "The channel {} is gone or has failed for a week, and misses this: {}",
            sentence.channel,
            sentence.text);
        documents.drop(document.getKey());
      }
    }
    return byChannel;
  }

  private void sendIfDue(Line line, Map<String, Waiting> waiting, long now) {
    if (line.sending != null || !line.delivery.isDue() || !line.rate.hasToken()) {
      return;
    }
    Channel channel = line.channel;
    if (channel == null) {
      line.delivery.onAnswer(
          new Answer.NoAnswer("an alarm names this channel, but it does not exist"));
    } else {
      line.sending = new FutureTask<>(() -> deliver(channel, waiting, now));
      threads.execute(line.sending);
    }
  }

  /// @return those that fitted into the message
  private Map<String, Waiting> deliver(Channel channel, Map<String, Waiting> waiting, long now)
      throws IOException, InterruptedException {
    Map<String, Waiting> taken = new HashMap<>();
    var text = new StringJoiner("\n");
    for (var one :
        waiting.entrySet().stream()
            .sorted(Comparator.comparingLong(entry -> entry.getValue().millis))
            .toList()) {
      long late = now - one.getValue().millis;
      String sentence =
          one.getValue().text
              + (late < 5 * MINUTE_MILLIS ? "" : " (" + Sentences.time(late / 1_000) + " ago)");
      if ((text + sentence).getBytes(UTF_8).length > MESSAGE_BYTES_MAX) {
        break;
      }
      text.add(sentence);
      taken.put(one.getKey(), one.getValue());
    }
    String refused = sender.send(channel, text.toString());
    if (refused != null) {
      LOG.warn("The channel {} has not reached everybody: {}", channel.name(), refused);
    }
    return taken;
  }

  /// By channel.
  Map<String, String> problems() {
    Map<String, String> found = new HashMap<>();
    lines.forEach(
        (name, line) ->
            Optional.ofNullable(line.delivery.problem()).ifPresent(why -> found.put(name, why)));
    return store.leads() ? found : Map.of();
  }
}
