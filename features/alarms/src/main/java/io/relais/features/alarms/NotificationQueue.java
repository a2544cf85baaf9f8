package io.relais.features.alarms;

import io.relais.api.Channel;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.features.alarms.ChannelDelivery.Attempt;
import io.relais.features.alarms.ChannelDelivery.Item;
import io.relais.runtime.Clock;
import io.relais.runtime.delivery.Answer;
import io.relais.telemetry.rule.Texts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sentences that wait in the store for their channels. Each channel sends on its own, as its
/// [ChannelDelivery] says.
///
/// Owner: the thread of [Notifier]. Any thread may call [#problems] and [#dropped]. Limits:
/// [#WAITING_MAX] for each channel, and [#KEPT_MILLIS].
final class NotificationQueue {
  private static final Logger LOG = LoggerFactory.getLogger(NotificationQueue.class);
  private static final int WAITING_MAX = 1_000;
  private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

  record Waiting(String channel, String text, long millis) {}

  /// See [Messenger#send].
  interface Sender {
    @Nullable String send(Channel channel, String text) throws IOException, InterruptedException;
  }

  private record Sending(Attempt attempt, Future<Answer> answer) {
    Answer result() {
      return answer.state() == Future.State.SUCCESS
          ? answer.resultNow()
          : new Answer.NoAnswer(String.valueOf(answer.exceptionNow().getMessage()));
    }
  }

  private final class Line {
    final @Nullable Channel channel;
    final ChannelDelivery delivery = new ChannelDelivery(clock);
    @Nullable Sending sending;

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
  private final List<Item> finished = new ArrayList<>(); // until the store has deleted them
  private final AtomicLong dropped = new AtomicLong();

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
    var sentence = new Waiting(channel, Texts.name(Texts.cut(text, 400)), store.logTimeMillis());
    if (documents.ids().subSet(channel + "/", channel + "0").size() < WAITING_MAX) {
      documents.put(channel + "/" + key, sentence);
    } else {
      onDropped(sentence, WAITING_MAX + " notifications are waiting");
    }
  }

  boolean isIdle() {
    return documents.isEmpty() && problems().isEmpty();
  }

  /// Forgets what is finished. A node that no longer leads does this too.
  void settle() {
    for (Line line : lines.values()) {
      Sending sending = line.sending;
      if (sending != null && sending.answer.isDone()) {
        line.sending = null;
        onAnswer(line, sending.attempt, sending.result());
      }
    }
    finished.removeIf(item -> !item.sentence().equals(documents.get(item.id())));
    if (!finished.isEmpty()) {
      documents.dropAll(finished.stream().map(Item::id).toList());
      finished.clear();
    }
  }

  private void onAnswer(Line line, Attempt attempt, Answer answer) {
    if (line.delivery.onAnswer(attempt, answer)) {
      finished.addAll(attempt.items());
      if (answer instanceof Answer.Refused(String why)) {
        attempt.items().forEach(item -> onDropped(item.sentence(), why));
      }
    }
  }

  private void onDropped(Waiting sentence, String why) {
    dropped.incrementAndGet();
    LOG.warn("The channel {} misses '{}': {}", sentence.channel, sentence.text, why);
  }

  /// @param named the channels that alarms name, which may not exist
  void send(Map<String, Channel> channels, Set<String> named) {
    long now = store.logTimeMillis();
    Map<String, List<Item>> byChannel =
        waiting(name -> channels.containsKey(name) || named.contains(name), now);
    lines.forEach(
        (name, line) -> {
          boolean hasChanged = !Objects.equals(line.channel, channels.get(name));
          boolean hasOldProblem = line.delivery.problem() != null && !byChannel.containsKey(name);
          if ((hasChanged || hasOldProblem)
              && (line.sending == null || line.sending.answer.cancel(true))) {
            lines.remove(name);
          }
        });
    byChannel.forEach(
        (name, waiting) ->
            sendIfDue(
                lines.computeIfAbsent(name, _ -> new Line(channels.get(name))), waiting, now));
  }

  /// By channel. Drops what is too old, or has no channel.
  private Map<String, List<Item>> waiting(Predicate<String> isChannel, long now) {
    Map<String, List<Item>> byChannel = new HashMap<>();
    for (var document : documents.all().entrySet()) {
      Waiting sentence = document.getValue();
      if (now - sentence.millis < KEPT_MILLIS && isChannel.test(sentence.channel)) {
        byChannel
            .computeIfAbsent(sentence.channel, _ -> new ArrayList<>())
            .add(new Item(document.getKey(), sentence));
      } else {
        documents.drop(document.getKey());
        onDropped(sentence, "it is gone, or has failed for a week");
      }
    }
    return byChannel;
  }

  private void sendIfDue(Line line, List<Item> waiting, long now) {
    Attempt attempt = line.sending == null ? line.delivery.next(waiting, now) : null;
    if (attempt == null) {
      return;
    }
    Channel channel = line.channel;
    if (channel == null) {
      onAnswer(
          line, attempt, new Answer.NoAnswer("an alarm names this channel, but it does not exist"));
    } else {
      var answer = new FutureTask<>(() -> deliver(channel, attempt));
      threads.execute(answer);
      line.sending = new Sending(attempt, answer);
    }
  }

  private Answer deliver(Channel channel, Attempt attempt)
      throws IOException, InterruptedException {
    try {
      String refused = sender.send(channel, attempt.text());
      if (refused != null) {
        attempt
            .items()
            .forEach(item -> onDropped(item.sentence(), "others have got it, but " + refused));
      }
      return Answer.TAKEN;
    } catch (ChannelFailure e) {
      return e.answer();
    }
  }

  /// The number of sentences that this node has given up, for all recipients or for some.
  long dropped() {
    return dropped.get();
  }

  /// Ends the messages in flight. Their sentences stay in the store.
  void cancel() {
    for (Line line : lines.values()) {
      if (line.sending != null) {
        line.sending.answer.cancel(true);
      }
    }
    lines.clear();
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
