package io.relais.admin.notification;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Channel;
import io.relais.broker.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.cluster.Store;
import io.relais.telemetry.Retry;
import io.relais.telemetry.rule.Texts;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sentences that wait in the store for their channels. Each channel sends on its own, and
/// joins what has gathered into one message.
///
/// Owner: the thread of [Notifier]. Any thread may call [#problems]. Limits: [#BURST] messages at
/// once and then one a minute for each channel, [#WAITING_MAX] and [#KEPT_MILLIS].
final class Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  private static final int BURST = 10;
  private static final int WAITING_MAX = 1_000;
  private static final long MINUTE_MILLIS = 60_000;
  private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

  /// Discord takes 2,000 characters, and ntfy and Telegram about twice as many.
  private static final int MESSAGE_BYTES_MAX = 1_500;

  record Waiting(String channel, String text, long millis) {}

  private static final class Line {
    final @Nullable Channel channel;
    final Retry retry = new Retry(Duration.ofSeconds(2), Duration.ofMinutes(1));
    @Nullable FutureTask<Map<String, Waiting>> sending;
    long paidUntilMillis;

    Line(@Nullable Channel channel) {
      this.channel = channel;
    }
  }

  private final Store store;
  private final Messenger messenger;
  private final DocumentCollection<Waiting> documents;
  private final Map<String, Line> lines = new ConcurrentHashMap<>();
  private final Runnable onSent;

  Outbox(Administration broker, Runnable onSent) {
    this.onSent = onSent;
    store = broker.store();
    messenger = new Messenger(broker);
    documents = new DocumentCollection<>(broker, "notifications", Waiting.class);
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
          line.retry.onSuccess();
          line.paidUntilMillis =
              Math.max(line.paidUntilMillis, store.logTimeMillis()) + MINUTE_MILLIS;
        } else {
          line.retry.onFailure(String.valueOf(sending.exceptionNow().getMessage()));
        }
        line.sending = null;
      }
    }
  }

  /// @param named the channels that alarms name, which may not exist
  void send(Map<String, Channel> channels, Set<String> named) {
    long now = store.logTimeMillis();
    Map<String, Map<String, Waiting>> byChannel = new HashMap<>();
    documents
        .all()
        .forEach(
            (id, one) -> {
              if (now - one.millis < KEPT_MILLIS
                  && (channels.containsKey(one.channel) || named.contains(one.channel))) {
                byChannel.computeIfAbsent(one.channel, _ -> new HashMap<>()).put(id, one);
              } else {
                LOG.warn(
                    "The channel {} is gone or has failed for a week, and misses this: {}",
                    one.channel,
                    one.text);
                documents.drop(id);
              }
            });
    lines
        .entrySet()
        .removeIf(
            one ->
                one.getValue().sending == null
                    && (!Objects.equals(one.getValue().channel, channels.get(one.getKey()))
                        || (one.getValue().retry.problem() != null
                            && !byChannel.containsKey(one.getKey()))));
    byChannel.forEach(
        (name, waiting) -> {
          Line line = lines.computeIfAbsent(name, _ -> new Line(channels.get(name)));
          Channel channel = line.channel;
          if (channel == null) {
            line.retry.onFailure("an alarm names this channel, but it does not exist");
          } else if (line.sending == null
              && line.retry.isDue()
              && (line.paidUntilMillis - now <= (BURST - 1) * MINUTE_MILLIS)) {
            var sending = new FutureTask<>(() -> deliver(channel, waiting, now));
            line.sending = sending;
            Thread.ofVirtual()
                .name("relais-channel")
                .start(
                    () -> {
                      sending.run();
                      onSent.run();
                    });
          }
        });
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
    String refused = messenger.send(channel, text.toString());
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
            Optional.ofNullable(line.retry.problem()).ifPresent(why -> found.put(name, why)));
    return store.leads() ? found : Map.of();
  }
}
