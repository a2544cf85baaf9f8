package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Json;
import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Sends server-sent events to a caller, until the caller disconnects or its token or API key
/// expires.
///
/// Owner: the virtual thread of the request.
public final class EventStream implements AutoCloseable {
  /// How long a stream waits for an event before it checks whether it should end.
  public static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long ACCESS_RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /// Limits the number of open event streams. Each stream occupies one slot, and a single account
  /// or API key may use at most a quarter of the slots.
  public static final class Slots {
    private final int maxStreams;
    private final String errorSuffix;
    private final int maxPerCaller;
    private final AtomicInteger taken = new AtomicInteger();
    private final Map<String, Integer> byCaller = new ConcurrentHashMap<>();

    /// @param errorSuffix the text that follows the limit in the error message, for example
    ///   `streams are open already`
    public Slots(int maxStreams, String errorSuffix) {
      this.maxStreams = maxStreams;
      this.errorSuffix = errorSuffix;
      this.maxPerCaller = maxStreams / 4;
    }

    /// Takes a slot for a new stream.
    ///
    /// @throws ApiException if there are too many streams
    public Place take(Call call) {
      String caller = call.caller().name();
      if (byCaller.merge(caller, 1, Integer::sum) > maxPerCaller) {
        giveBack(caller);
        throw LimitException.tooManyStreams(caller, maxPerCaller, errorSuffix);
      }
      if (taken.incrementAndGet() > maxStreams) {
        taken.decrementAndGet();
        giveBack(caller);
        throw ApiException.unavailable(maxStreams + " " + errorSuffix);
      }
      return () -> {
        taken.decrementAndGet();
        giveBack(caller);
      };
    }

    /// The number of open streams.
    public int taken() {
      return taken.get();
    }

    private void giveBack(String caller) {
      byCaller.computeIfPresent(caller, (unused, count) -> count == 1 ? null : count - 1);
    }
  }

  /// An occupied slot. Closing it releases the slot.
  public interface Place extends AutoCloseable {
    @Override
    void close();
  }

  private final Call call;
  private final OutputStream out;
  private long accessCheckedNanos = System.nanoTime();
  private long lastWriteNanos = accessCheckedNanos;
  private long reportedDropped;
  private @Nullable List<String> reportedMissing;

  private EventStream(Call call, OutputStream out) {
    this.call = call;
    this.out = out;
  }

  /// Sends the response headers and opens the stream.
  ///
  /// @param comment the first line of the stream
  public static EventStream begin(Call call, String comment) throws IOException {
    Exchange exchange = call.exchange();
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    // otherwise, nginx buffers the events
    exchange.getResponseHeaders().set("X-Accel-Buffering", "no");
    exchange.sendResponseHeaders(200, 0);
    var stream = new EventStream(call, exchange.getResponseBody());
    stream.comment(comment.replaceAll("[\\r\\n]", " "));
    return stream;
  }

  /// Whether the caller may still receive events. Call this after each poll for new events. If the
  /// caller has lost access, this method sends an `end` event with the reason.
  public boolean shouldContinue() throws IOException {
    long now = System.nanoTime();
    if (now - accessCheckedNanos >= ACCESS_RECHECK_NANOS) {
      accessCheckedNanos = now;
      if (!call.isStillAuthorized()) {
        send(
            "end",
            Map.of(
                "reason",
                "the token or API key has expired, or no longer has access to this stream"));
        return false;
      }
    }
    if (now - lastWriteNanos >= HEARTBEAT_NANOS) {
      comment("no events");
    }
    return !Thread.currentThread().isInterrupted();
  }

  /// Writes an event to the buffer. Call [#flush] to send it.
  ///
  /// @param data the event data, which is written as JSON
  public void send(String event, Object data) throws IOException {
    String json = Json.MAPPER.writeValueAsString(data);
    out.write(("event: " + event + "\ndata: " + json + "\n\n").getBytes(UTF_8));
    lastWriteNanos = System.nanoTime();
  }

  /// Sends a `dropped` event if more events have been dropped since the last report.
  ///
  /// @param totalDropped the total number of dropped events since the start of the stream
  public void reportDropped(long totalDropped) throws IOException {
    if (totalDropped > reportedDropped) {
      send("dropped", Map.of("dropped", totalDropped - reportedDropped));
      reportedDropped = totalDropped;
    }
  }

  /// Sends a `missing` event if the list of unreachable cluster nodes has changed since the last
  /// call.
  ///
  /// @param nodes the nodes that do not respond, or null if all nodes respond
  public void reportMissingNodes(@Nullable List<String> nodes) throws IOException {
    if (!Objects.equals(nodes, reportedMissing)) {
      send("missing", Map.of("missing", nodes == null ? List.of() : nodes));
      reportedMissing = nodes;
    }
  }

  public void flush() throws IOException {
    out.flush();
  }

  private void comment(String text) throws IOException {
    out.write((": " + text + "\n\n").getBytes(UTF_8));
    out.flush();
    lastWriteNanos = System.nanoTime();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
