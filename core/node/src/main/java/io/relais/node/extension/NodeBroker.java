package io.relais.node.extension;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.administration.Administration;
import io.relais.broker.limit.MessageLimits;
import io.relais.broker.routing.Tap;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Topics;
import io.relais.spi.Broker;
import io.relais.spi.Client;
import io.relais.spi.Event;
import io.relais.spi.Message;
import io.relais.storage.PublishedMessages;
import io.relais.storage.State.RetainedPage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The interface through which plugins and an embedding program use a node.
///
/// Owner: any thread that may block. Limits: an eighth of the node's memory for the queue of each
/// subscriber ([Feed]), and an eighth for published messages in flight.
public final class NodeBroker implements Broker {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBroker.class);
  private static final long RESPONSE_TIMEOUT_SECONDS = 30;
  private static final int RETAINED_PAGE_SIZE = 100;
  private static final int COMPLETION_THREADS = 4;
  private static final int PUBLISH_BYTES = 300;

  private final Administration broker;
  private final int bytesMax;
  private final Semaphore inFlightPermits;
  private final Set<Feed> feeds = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<?>> pendingRequests = ConcurrentHashMap.newKeySet();
  private final EventFeeds events = new EventFeeds(this);
  private final ThreadPoolExecutor completionExecutor =
      new ThreadPoolExecutor(
          COMPLETION_THREADS,
          COMPLETION_THREADS,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("relais-answer").factory(),
          (afterClose, unused) -> afterClose.run());
  private volatile boolean isClosed;

  /// Must be created before the first MQTT listener opens, because it registers for client events.
  public NodeBroker(io.relais.broker.Broker of, long memoryBytes) {
    broker = of.administration();
    bytesMax = (int) Math.min(Integer.MAX_VALUE, memoryBytes / 8);
    inFlightPermits = new Semaphore(bytesMax, true);
    of.observe(events);
  }

  @Override
  public void publish(Message message) {
    await(submitRequest(() -> broker.messages().publish(toStorageMessage(message))));
  }

  @Override
  public CompletableFuture<Void> publishAsync(Message message) {
    var converted = toStorageMessage(message);
    int bytes = Math.min(bytesMax, PUBLISH_BYTES + converted.bytes());
    try {
      if (!inFlightPermits.tryAcquire(bytes, RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            "The message was not published, because earlier messages are still unacknowledged");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for the broker", e);
    }
    CompletableFuture<?> answer;
    try {
      answer = submitRequest(() -> broker.messages().publish(converted));
    } catch (RuntimeException e) {
      inFlightPermits.release(bytes);
      throw e;
    }
    // Complete on another thread, because stages that the caller attaches must not run on an event
    // loop.
    return answer
        .whenComplete((level, failure) -> inFlightPermits.release(bytes))
        .handleAsync(
            (level, failure) -> {
              if (failure != null) {
                Throwable cause = requireNonNullElse(failure.getCause(), failure);
                throw new IllegalStateException(cause.getMessage(), cause);
              }
              return null;
            },
            completionExecutor);
  }

  @Override
  public boolean publishTo(String clientId, Message message) {
    return await(
        submitRequest(
            () ->
                broker
                    .messages()
                    .publishTo(clientId, toStorageMessage(message.withRetain(false)))));
  }

  private io.relais.storage.Message toStorageMessage(Message message) {
    requireRunning();
    if (Topics.isReserved(DelayedTopic.inner(message.topic()))) {
      throw new IllegalArgumentException(
          "The topic '%s' is invalid: only the broker publishes there".formatted(message.topic()));
    }
    var converted = PublishedMessages.fromSpi(message, null, nowMillis());
    require(limits().checkAllowingDeletion(converted));
    return converted;
  }

  MessageLimits limits() {
    return broker.messages().limits();
  }

  static void require(MessageLimits.@Nullable Violation violation) {
    if (violation != null) {
      throw new IllegalArgumentException(violation.detail());
    }
  }

  long nowMillis() {
    return broker.store().logTimeMillis();
  }

  /// Reads the first page of retained messages before returning. Otherwise, a retained message that
  /// the caller publishes next could be delivered twice: once live, and once from that page.
  @Override
  public Listening subscribe(String filter, Consumer<Message> listener) {
    Feed feed = tap(filter, false, listener);
    try {
      await(submitRequest(broker.messages()::afterAllKnow));
      var first =
          // a reference that can be cleared, so that the feed's thread does not keep the page in
          // memory
          new AtomicReference<>(retained(filter, null));
      feed.start(() -> passRetained(filter, first.getAndSet(null), feed, listener));
    } catch (RuntimeException e) {
      feed.close();
      throw e;
    }
    return feed;
  }

  /// Subscribes only to messages that are published on this node from now on.
  public void onPublished(String filter, Consumer<Message> listener) {
    tap(filter, true, listener).start(() -> {});
  }

  private Feed tap(String filter, boolean isOfThisNode, Consumer<Message> listener) {
    requireFilter(filter);
    requireNonNull(listener);
    Feed feed = newFeed("'" + filter + "'");
    var tap =
        new Tap() {
          @Override
          public void offer(io.relais.storage.Message message) {
            feed.offer(
                message.bytes(),
                () -> listener.accept(PublishedMessages.toSpi(message, nowMillis())));
          }

          @Override
          public boolean isOncePerCluster() {
            return isOfThisNode;
          }
        };
    broker.messages().tap(filter, tap);
    feed.onClosed(() -> broker.messages().untap(filter, tap));
    return feed;
  }

  public static void requireFilter(String filter) {
    String problem =
        filter.matches("\\$(share|queue|exclusive|replay)/.*")
            ? "only MQTT clients can use this prefix"
            : Topics.problemWithFilter(filter);
    if (problem != null) {
      throw new IllegalArgumentException(
          "'%s' is not a topic filter: %s".formatted(filter, problem));
    }
  }

  private RetainedPage retained(String filter, @Nullable String after) {
    return await(
        submitRequest(() -> broker.messages().retained(filter, after, RETAINED_PAGE_SIZE)));
  }

  private void passRetained(
      String filter, @Nullable RetainedPage first, Feed feed, Consumer<Message> listener) {
    try {
      for (RetainedPage page = first;
          page != null;
          page = page.next() == null || feed.isClosed() ? null : retained(filter, page.next())) {
        for (var message : page.messages()) {
          feed.call(
              () ->
                  listener.accept(
                      PublishedMessages.toSpi(message, nowMillis())
                          .withOrigin(message.publisher(), true)));
        }
      }
    } catch (IllegalStateException e) {
      LOG.atLevel(feed.isClosed() ? Level.DEBUG : Level.WARN)
          .setCause(e)
          .log("The retained messages of '{}' cannot be read", filter);
    }
  }

  @Override
  public Listening onEvent(Consumer<Event> listener) {
    requireNonNull(listener);
    Feed feed = newFeed("events");
    events.add(feed, listener);
    feed.start(() -> {});
    return feed;
  }

  private Feed newFeed(String name) {
    requireRunning();
    var feed = new Feed(name, bytesMax);
    feeds.add(feed);
    feed.onClosed(() -> feeds.remove(feed));
    return feed;
  }

  @Override
  public List<String> clients() {
    requireRunning();
    return broker.clients().ids(null, Integer.MAX_VALUE).stream()
        .filter(id -> broker.store().node().equals(broker.clients().nodeOf(id)))
        .toList();
  }

  @Override
  public Optional<Client> client(String clientId) {
    return await(submitRequest(() -> broker.clients().connected(clientId)))
        .map(client -> new PluginClient(client, this));
  }

  @Override
  public boolean disconnect(String clientId) {
    return await(submitRequest(() -> broker.clients().disconnect(clientId, false)));
  }

  @Override
  public boolean endSession(String clientId) {
    return await(submitRequest(() -> broker.clients().disconnect(clientId, true)));
  }

  /// Waits until the messages received so far have passed through the loops and the store, and then
  /// until the subscribers' callbacks have handled them.
  ///
  /// @return false if the timeout expires first
  public boolean awaitListeners(Duration limit) throws InterruptedException {
    Thread waiter = Thread.currentThread();
    CompletableFuture<?> done =
        submitRequest(broker.messages()::afterArrived)
            .thenCompose(
                unused ->
                    CompletableFuture.allOf(
                        List.copyOf(feeds).stream()
                            .map(feed -> feed.caughtUp(waiter))
                            .toArray(CompletableFuture<?>[]::new)));
    try {
      done.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  /// Submits a request and tracks it, so that [#close] can fail it. A broker that is stopping may
  /// never respond.
  @SuppressWarnings("CollectionUndefinedEquality") // comparison by identity is intended
  private <T> CompletableFuture<T> submitRequest(Supplier<CompletableFuture<T>> request) {
    requireRunning();
    CompletableFuture<T> answer;
    try {
      answer = request.get();
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException("The broker is closed", e);
    }
    pendingRequests.add(answer);
    answer.whenComplete((result, failure) -> pendingRequests.remove(answer));
    requireRunning();
    return answer;
  }

  private void requireRunning() {
    if (isClosed) {
      throw new IllegalStateException("The broker is closed");
    }
  }

  public static <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.get(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          Objects.requireNonNull(e.getCause()).getMessage(), e.getCause());
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "The broker did not respond within "
              + RESPONSE_TIMEOUT_SECONDS
              + " s; the operation may still complete",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for the broker", e);
    }
  }

  /// Gives in-flight messages a few seconds to complete before the broker stops.
  public void awaitPublished() {
    try {
      if (inFlightPermits.tryAcquire(bytesMax, 5, TimeUnit.SECONDS)) {
        inFlightPermits.release(bytesMax);
      } else {
        LOG.warn("The broker is stopping before all publishAsync calls have completed");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Call this after the broker has stopped.
  public void close() {
    isClosed = true;
    pendingRequests.forEach(
        pending ->
            pending.completeExceptionally(new IllegalStateException("The broker is closed")));
    completionExecutor.shutdown();
    feeds.forEach(Feed::finish);
  }

  /// Whether the current thread is one that runs a subscriber's callback for messages or events.
  public boolean isInListener() {
    return feeds.stream().anyMatch(Feed::isCalling);
  }
}
