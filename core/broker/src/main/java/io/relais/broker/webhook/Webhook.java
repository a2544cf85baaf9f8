package io.relais.broker.webhook;

import io.relais.broker.Tap;
import io.relais.broker.access.WebService;
import io.relais.formats.Urls;
import io.relais.formats.tls.ClientTls;
import io.relais.protocol.Topics;
import io.relais.storage.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/// Sends events and messages to an HTTP service, in batches of JSON. It sends one request at a
/// time, and repeats it for a while if it fails. It subscribes to the topics of the events, so the
/// broker creates no events that nobody wants.
///
/// Owner: loops add messages without a lock and never wait. The thread `relais-webhook-NAME` does
/// the rest. Limits: the configured number of events and [#QUEUE_BYTES_MAX] in the queue, and
/// [#BATCH_BYTES_MAX] in a request. Events that do not fit are dropped and counted.
public final class Webhook implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final long QUEUE_BYTES_MAX = 64L << 20;
  private static final int BATCH_BYTES_MAX = 4 << 20;
  private static final long RETRY_WAIT_MAX_MILLIS = 60_000;
  private static final long WARN_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(60);

  /// @param filter the index of the topic filter in the settings
  private record Waiting(WebhookEvent event, int filter, Message message, long atMillis) {}

  private record Tapped(String filter, Tap tap) {}

  /// Sends the messages of a filter to the service, from the node of their publisher.
  private final class Published implements Tap {
    private final WebhookEvent event;
    private final int filter;

    Published(WebhookEvent event, int filter) {
      this.event = event;
      this.filter = filter;
    }

    @Override
    public void offer(Message message) {
      Webhook.this.offer(event, filter, message);
    }

    @Override
    public boolean isOncePerCluster() {
      return true;
    }
  }

  private final WebhookSettings settings;
  private final InstantSource clock;
  private final HttpClient http;
  private final Thread sender;
  private final ConcurrentLinkedQueue<Waiting> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queued = new AtomicLong();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicLong queueFull = new AtomicLong();
  private final List<Tapped> taps = new ArrayList<>();
  private volatile boolean sleeps;
  private volatile boolean closed;

  // Written by the sending thread, read by any.
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong retries = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private volatile @Nullable String lastError;
  private volatile long lastErrorMillis;
  private long warnedNanos = System.nanoTime() - WARN_AGAIN_NANOS;

  /// @throws IOException if the file with certificate authorities cannot be used
  public Webhook(WebhookSettings settings, InstantSource clock) throws IOException {
    this.settings = settings;
    this.clock = clock;
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(settings.timeout());
    Path ca = settings.ca();
    http =
        (ca == null ? client : client.sslContext(new ClientTls(ca, null, null).context())).build();
    sender =
        Thread.ofPlatform().daemon().name("relais-webhook-" + settings.name()).unstarted(this::run);
    for (WebhookEvent event : settings.events()) {
      String topic = event.topic();
      if (topic != null) {
        taps.add(new Tapped(topic, new Published(event, 0)));
      } else {
        for (int i = 0; i < settings.topics().size(); i++) {
          int number = i;
          taps.add(new Tapped(settings.topics().get(i), new Published(event, number)));
        }
      }
    }
  }

  /// Starts to collect events.
  ///
  /// @param tap subscribes a tap to a filter
  public void start(BiConsumer<String, Tap> tap) {
    sender.start();
    taps.forEach(one -> tap.accept(one.filter, one.tap));
  }

  public WebhookSettings settings() {
    return settings;
  }

  /// Any thread.
  public WebhookState state() {
    return new WebhookState(
        queued.get(),
        sent.get(),
        retries.get(),
        queueFull.get(),
        failed.get(),
        refused.get(),
        lastError,
        lastErrorMillis);
  }

  /// Runs on a loop. It adds the message, and wakes the sending thread only if it is sleeping.
  private void offer(WebhookEvent event, int filter, Message message) {
    if (queued.incrementAndGet() > settings.queueEvents()) {
      queued.decrementAndGet();
      queueFull.incrementAndGet();
      return;
    }
    if (queuedBytes.addAndGet(message.bytes()) > QUEUE_BYTES_MAX) {
      queuedBytes.addAndGet(-message.bytes());
      queued.decrementAndGet();
      queueFull.incrementAndGet();
      return;
    }
    queue.add(new Waiting(event, filter, message, clock.millis()));
    if (sleeps) {
      LockSupport.unpark(sender);
    }
  }

  // ---- sending

  private void run() {
    while (!closed) {
      try {
        List<Waiting> batch = gather();
        if (!batch.isEmpty()) {
          send(batch);
        }
      } catch (InterruptedException e) {
        return; // closed
      } catch (RuntimeException e) {
        LOG.error("The webhook {} lost a batch because of an internal error", settings.name(), e);
      }
    }
  }

  /// Waits for an event, and then a little longer for more.
  private List<Waiting> gather() throws InterruptedException {
    while (queue.isEmpty()) {
      sleeps = true;
      if (queue.isEmpty()) {
        LockSupport.park(this);
      }
      sleeps = false;
      throwIfClosed();
    }
    long deadline = System.nanoTime() + settings.batchTime().toNanos();
    List<Waiting> batch = new ArrayList<>();
    long bytes = 0;
    while (batch.size() < settings.batchEvents()) {
      Waiting next = queue.peek();
      if (next == null) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          break;
        }
        sleeps = true;
        if (queue.isEmpty()) {
          LockSupport.parkNanos(this, left);
        }
        sleeps = false;
        throwIfClosed();
        continue;
      }
      bytes += next.message.bytes();
      if (bytes > BATCH_BYTES_MAX && !batch.isEmpty()) {
        break;
      }
      queue.remove();
      batch.add(next);
    }
    return batch;
  }

  private void throwIfClosed() throws InterruptedException {
    if (closed || Thread.interrupted()) {
      throw new InterruptedException("closed");
    }
  }

  private void send(List<Waiting> batch) throws InterruptedException {
    long bytes = 0;
    var body = new ByteArrayOutputStream();
    int told = 0;
    for (Waiting one : batch) {
      bytes += one.message.bytes();
      if (isFirstToTell(one)) {
        body.write(told++ == 0 ? '[' : ',');
        body.writeBytes(json(one));
      }
    }
    try {
      if (told > 0) {
        body.write(']');
        post(body.toByteArray(), told);
      }
    } finally {
      queuedBytes.addAndGet(-bytes);
      queued.addAndGet(-batch.size());
    }
  }

  /// If several filters match a message, it was added once for each.
  private boolean isFirstToTell(Waiting one) {
    return settings.topics().stream()
        .limit(one.filter)
        .noneMatch(filter -> Topics.matches(filter, one.message.topic()));
  }

  private static byte[] json(Waiting one) {
    Message message = one.message;
    if (one.event != WebhookEvent.MESSAGE_PUBLISHED) {
      // The event is already a JSON object. It only gets one more field.
      String event = new String(message.payload(), StandardCharsets.UTF_8);
      return "{\"event\":\"%s\",%s"
          .formatted(one.event.label(), event.substring(1))
          .getBytes(StandardCharsets.UTF_8);
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("event", one.event.label());
    fields.put("topic", message.topic());
    fields.put("clientId", message.publisher());
    fields.put("qos", message.qos());
    fields.put("retain", message.retain());
    try {
      fields.put(
          "payload",
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(message.payload()))
              .toString());
      fields.put("encoding", "text");
    } catch (CharacterCodingException _) { // no text
      fields.put("payload", Base64.getEncoder().encodeToString(message.payload()));
      fields.put("encoding", "base64");
    }
    fields.put(
        "time", Instant.ofEpochMilli(one.atMillis).truncatedTo(ChronoUnit.MILLIS).toString());
    return JSON.writeValueAsBytes(fields);
  }

  private void post(byte[] body, int events) throws InterruptedException {
    long wait = settings.retryWait().toMillis();
    for (int attempt = 1; ; attempt++) {
      String problem;
      try {
        int status = ask(body);
        if (status / 100 == 2) {
          sent.addAndGet(events);
          return;
        }
        problem = "it answered with status " + status;
        if (status != 408 && status != 429 && status < 500) {
          refused.addAndGet(events);
          note(problem + ", so " + events + " events are dropped");
          return;
        }
      } catch (ExecutionException | UnknownHostException e) {
        problem = WebService.problem(e);
      } catch (TimeoutException e) {
        problem = "it did not answer within " + settings.timeout().toMillis() + " ms";
      }
      if (attempt == settings.attempts()) {
        failed.addAndGet(events);
        note(
            problem
                + ", after %d attempts, so %d events are dropped"
                    .formatted(settings.attempts(), events));
        return;
      }
      note(problem);
      TimeUnit.MILLISECONDS.sleep(wait);
      wait = Math.min(2 * wait, RETRY_WAIT_MAX_MILLIS);
      retries.incrementAndGet();
    }
  }

  /// @return the status code
  private int ask(byte[] body)
      throws UnknownHostException, ExecutionException, TimeoutException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(Urls.forHttpClient(settings.url()))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(body));
    settings.headers().forEach(header -> request.setHeader(header.name(), header.value()));
    CompletableFuture<HttpResponse<Void>> exchange =
        http.sendAsync(request.build(), BodyHandlers.discarding());
    try {
      return exchange.get(settings.timeout().toMillis(), TimeUnit.MILLISECONDS).statusCode();
    } finally {
      exchange.cancel(true); // where it is not over
    }
  }

  private void note(String problem) {
    lastError = problem;
    lastErrorMillis = clock.millis();
    long now = System.nanoTime();
    if (now - warnedNanos >= WARN_AGAIN_NANOS) {
      warnedNanos = now;
      LOG.warn(
          "The webhook {} cannot reach {}: {}",
          settings.name(),
          WebService.shown(settings.url()),
          problem);
    }
  }

  /// Events that are still in the queue are lost.
  @Override
  public void close() {
    closed = true;
    sender.interrupt();
    http.shutdownNow();
  }
}
