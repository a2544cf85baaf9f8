package io.relais.features.alarms;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;
import static io.relais.storage.ClusterFormats.FOURTH;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.Channel;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.features.alarms.ChannelDelivery.Attempt;
import io.relais.features.alarms.ChannelDelivery.Item;
import io.relais.features.alarms.Notification.Priority;
import io.relais.rules.rule.Texts;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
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
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The notifications that wait in the store to be sent to their channels. Each channel sends
/// independently, at the pace set by its [ChannelDelivery].
///
/// Owner: the thread of [Notifier]. Any thread may call [#problems], [#isBlocked] and [#dropped].
/// Limits: [#WAITING_MAX] notifications for each channel, each kept for at most [#KEPT_MILLIS].
final class NotificationQueue {
  private static final Logger LOG = LoggerFactory.getLogger(NotificationQueue.class);
  private static final int WAITING_MAX = 1_000;
  private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(7);

  /// The backoff after repeated responses for which [NotificationException#risksBan] is set. It
  /// applies in addition to the delivery's own backoff.
  private static final Backoff AFTER_WARNINGS =
      new Backoff(Duration.ofMinutes(1), Duration.ofMinutes(15));

  private static final int WARNINGS_FREE = 2;
  private static final String END = "-end";
  private static final String REMINDER = "-reminder";

  /// A pending notification. Nodes that run 1.0.0 can read only the first three fields.
  ///
  /// @param millis when the notification becomes due, by the store's clock
  /// @param recipient the only address that still needs the notification, or null for all
  ///   recipients
  record Waiting(
      String channel,
      String text,
      long millis,
      @JsonInclude(NON_NULL) @Nullable String title,
      @JsonInclude(NON_NULL) @Nullable Priority priority,
      @JsonInclude(NON_NULL) @Nullable String recipient) {
    /// Returns the name of the queue in which this notification waits, which is normally the
    /// channel's name. An e-mail address that is being retried gets a queue of its own, so that it
    /// does not delay other recipients.
    String line() {
      return recipient == null ? channel : channel + "@" + URLEncoder.encode(recipient, UTF_8);
    }
  }

  /// Sends a message to a channel's service; see [NotificationSender#send].
  interface Sender {
    Notification.@Nullable Partial send(Channel channel, Notification message)
        throws IOException, InterruptedException;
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
    final String name; // the channel's name
    final ChannelDelivery delivery;
    @Nullable Sending sending;

    // The sending thread writes these fields during a send. The notifier thread uses them once that
    // send has completed.
    volatile @Nullable String refusal; // why some recipients were refused, or why sending is paused
    int warnings; // consecutive responses that risk a ban
    long pauseEndMillis;

    Line(String name, @Nullable Channel channel) {
      this.name = name;
      this.delivery = new ChannelDelivery(clock, AlarmFormatter.of(channel));
      this.channel = channel;
    }
  }

  private final DocumentStore store;
  private final Clock clock;
  private final Sender sender;
  private final DocumentCollection<Waiting> documents;
  private final Map<String, Line> lines = new ConcurrentHashMap<>();
  private final Executor threads;
  // sent or rejected, but not yet deleted from the store
  private final List<Item> finished = new ArrayList<>();
  private final AtomicLong dropped = new AtomicLong();

  /// @param threads the executor that runs `sender`
  NotificationQueue(DocumentStore store, Clock clock, Sender sender, Executor threads) {
    this.store = store;
    this.clock = clock;
    this.sender = sender;
    this.threads = threads;
    documents = new DocumentCollection<>(store, "notifications", Waiting.class);
  }

  /// @param key identifies the alarm. A pending notification with the same key is replaced, so that
  ///   a flapping value cannot fill the queue
  void add(String channel, String key, String title, Priority priority, String text) {
    put(key, sentence(channel, title, priority, text, Duration.ZERO));
    if (documents.ids().contains(channel + "/" + key + END)) {
      // otherwise "back to normal" would follow the new alarm
      documents.drop(channel + "/" + key + END);
    }
  }

  /// Queues a reminder, unless the channel has not taken the alarm's previous notification yet.
  void addReminder(String channel, String key, String title, String text) {
    String id = channel + "/" + key;
    if (!documents.ids().contains(id) && !documents.ids().contains(id + REMINDER)) {
      put(key + REMINDER, sentence(channel, title, Priority.HIGH, text, Duration.ZERO));
    }
  }

  /// Withdraws the reminders that are no longer wanted, or that would follow "back to normal".
  ///
  /// @param isWanted tests the name of a channel and the key of an alarm
  void retainReminders(BiPredicate<String, String> isWanted) {
    for (String id : documents.ids().stream().filter(id -> id.endsWith(REMINDER)).toList()) {
      Waiting reminder = documents.get(id);
      String key = id.substring(id.indexOf('/') + 1, id.length() - REMINDER.length());
      if (reminder != null
          && (!isWanted.test(reminder.channel, key)
              || documents.ids().contains(reminder.channel + "/" + key + END))) {
        documents.drop(id);
      }
    }
  }

  void addEnd(String channel, String key, String title, String text, Duration pause) {
    put(key + END, sentence(channel, title, Priority.LOW, text, pause));
  }

  /// Withdraws the notification that an alarm has ended, if it is not due yet.
  ///
  /// @return whether a notification was withdrawn
  boolean withdrawEnd(String channel, String key) {
    String id = channel + "/" + key + END;
    Waiting end = documents.get(id);
    return end != null && end.millis > store.logTimeMillis() && documents.drop(id);
  }

  private Waiting sentence(
      String channel, String title, Priority priority, String text, Duration pause) {
    String line = Texts.name(Texts.cut(text, 400));
    long millis = store.logTimeMillis() + pause.toMillis();
    return store.hasFormat(FOURTH)
        ? new Waiting(channel, line, millis, Texts.name(Texts.cut(title, 100)), priority, null)
        : new Waiting(channel, line, millis, null, null, null);
  }

  private void put(String key, Waiting sentence) {
    String line = sentence.line();
    if (documents.ids().subSet(line + "/", line + "0").size() < WAITING_MAX) {
      documents.put(line + "/" + key, sentence);
    } else {
      onDropped(sentence, WAITING_MAX + " notifications are waiting");
    }
  }

  boolean isIdle() {
    return documents.isEmpty() && problems().isEmpty();
  }

  /// Processes completed sends, and deletes the finished notifications. Also runs on a node that is
  /// no longer the leader.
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
      if (answer instanceof Answer.Refused(String reason)) {
        attempt.items().forEach(item -> onDropped(item.sentence(), reason));
      }
    }
  }

  private void onDropped(Waiting sentence, String reason) {
    dropped.incrementAndGet();
    LOG.warn(
        "The channel {} missed the notification '{}': {}", sentence.channel, sentence.text, reason);
  }

  /// Starts sending the notifications that are due.
  ///
  /// @param named the channel names that alarm conditions refer to. Notifications for these names
  ///   are kept even if the channel does not exist
  void send(Map<String, Channel> channels, Set<String> named) {
    long now = store.logTimeMillis();
    Map<String, List<Item>> byLine =
        waiting(sentence -> isWanted(sentence, channels.get(sentence.channel), named), now);
    lines.forEach(
        (name, line) -> {
          boolean hasChanged = !Objects.equals(line.channel, channels.get(line.name));
          boolean hasOldProblem =
              (line.delivery.problem() != null || line.warnings > 0) && !byLine.containsKey(name);
          if ((hasChanged || hasOldProblem)
              && (line.sending == null || line.sending.answer.cancel(true))) {
            lines.remove(name);
          }
        });
    byLine.forEach(
        (name, waiting) -> {
          String channel = waiting.getFirst().sentence().channel;
          sendIfDue(
              lines.computeIfAbsent(name, unused -> new Line(channel, channels.get(channel))),
              waiting,
              now);
        });
  }

  private static boolean isWanted(Waiting sentence, @Nullable Channel channel, Set<String> named) {
    if (channel == null) {
      return named.contains(sentence.channel);
    }
    return sentence.recipient == null || Mail.isRecipient(channel, sentence.recipient);
  }

  /// Returns the due notifications, grouped by the name of their send queue ([Waiting#line]). Drops
  /// notifications that are too old or whose channel no longer exists.
  private Map<String, List<Item>> waiting(Predicate<Waiting> isWanted, long now) {
    Map<String, List<Item>> byLine = new HashMap<>();
    for (var document : documents.all().entrySet()) {
      Waiting sentence = document.getValue();
      if (now - sentence.millis >= KEPT_MILLIS || !isWanted.test(sentence)) {
        documents.drop(document.getKey());
        onDropped(sentence, "the channel no longer exists, or has been failing for a week");
      } else if (sentence.millis <= now) {
        byLine
            .computeIfAbsent(sentence.line(), unused -> new ArrayList<>())
            .add(new Item(document.getKey(), sentence));
      }
    }
    return byLine;
  }

  private void sendIfDue(Line line, List<Item> waiting, long now) {
    Attempt attempt =
        line.sending == null && now >= line.pauseEndMillis
            ? line.delivery.next(waiting, now)
            : null;
    if (attempt == null) {
      return;
    }
    Channel channel = line.channel;
    if (channel == null) {
      onAnswer(
          line,
          attempt,
          new Answer.NoAnswer("an alarm uses this channel, but the channel does not exist"));
    } else if (channel.type() == Channel.Kind.HEARTBEAT) {
      onAnswer(line, attempt, new Answer.NoAnswer(Heartbeats.CARRIES_NO_ALARMS));
    } else {
      var answer = new FutureTask<>(() -> deliver(line, channel, attempt));
      threads.execute(answer);
      line.sending = new Sending(attempt, answer);
    }
  }

  private Answer deliver(Line line, Channel channel, Attempt attempt)
      throws IOException, InterruptedException {
    try {
      Notification.Partial partial = sender.send(channel, attempt.message());
      line.warnings = 0;
      line.refusal = partial == null || partial.refused().isEmpty() ? null : partial.reason();
      if (partial != null) {
        attempt.items().forEach(item -> onPartial(item, partial));
      }
      return Answer.TAKEN;
    } catch (NotificationException e) {
      if (e.risksBan && ++line.warnings > WARNINGS_FREE) {
        line.pauseEndMillis =
            store.logTimeMillis() + AFTER_WARNINGS.limit(line.warnings - WARNINGS_FREE).toMillis();
        line.refusal = e.getMessage();
      }
      return e.answer();
    }
  }

  /// Handles an e-mail that only some recipients got. Runs on the sending thread.
  private void onPartial(Item item, Notification.Partial partial) {
    Waiting sent = item.sentence();
    if (!partial.refused().isEmpty() || !store.hasFormat(FOURTH)) {
      onDropped(sent, "other recipients received it, but " + partial.reason());
    }
    try {
      for (String address : store.hasFormat(FOURTH) ? partial.later() : List.<String>of()) {
        put(
            item.id().substring(item.id().indexOf('/') + 1),
            new Waiting(sent.channel, sent.text, sent.millis, sent.title, sent.priority, address));
      }
    } catch (ApiException e) {
      onDropped(
          sent, partial.reason() + ", and the notification cannot be queued: " + e.getMessage());
    }
  }

  /// The number of notifications that this node has dropped, for all recipients or for some.
  long dropped() {
    return dropped.get();
  }

  /// Cancels the messages in flight. Their notifications stay in the store.
  void cancel() {
    for (Line line : lines.values()) {
      if (line.sending != null) {
        line.sending.answer.cancel(true);
      }
    }
    lines.clear();
  }

  /// Whether notifications are waiting for a channel that fails. An e-mail that only some
  /// recipients have refused is not waiting.
  boolean isBlocked() {
    return lines.values().stream().anyMatch(line -> line.delivery.problem() != null);
  }

  /// Returns the current delivery problems, keyed by channel name.
  Map<String, String> problems() {
    Map<String, String> found = new HashMap<>();
    lines.forEach(
        (name, line) ->
            Optional.ofNullable(line.delivery.problem())
                .or(() -> Optional.ofNullable(line.refusal))
                .ifPresent(reason -> found.put(line.name, reason)));
    return store.leads() ? found : Map.of();
  }
}
