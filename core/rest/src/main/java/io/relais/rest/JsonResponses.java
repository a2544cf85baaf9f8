package io.relais.rest;

import io.relais.api.Json;
import io.relais.broker.access.FairBudget;
import io.relais.rest.http.Exchange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends JSON responses. A response is serialized completely before it is sent, and stays on the
/// heap until the caller has read it, so large responses share a memory budget. The budget is
/// divided fairly among callers, so a user who stops reading cannot lock out the administrator.
///
/// Owner: any thread. Limits: all bytes of a response beyond [#SMALL_BYTES_MAX] are charged to the
/// budget. Only [#PAGES_AT_ONCE] pages of paginated lists are created at a time, because the
/// objects from which a page is serialized take even more memory than its JSON.
final class JsonResponses {
  private static final int SMALL_BYTES_MAX = 16 << 10;
  private static final int PAGES_AT_ONCE = 2;
  private static final long PERMIT_TIMEOUT_SECONDS = 10;

  private final FairBudget budget;
  private final Semaphore pagePermits = new Semaphore(PAGES_AT_ONCE, true);

  JsonResponses(long bytesMax) {
    budget = new FairBudget(bytesMax);
  }

  /// @param caller the name of the caller whose share of the budget is charged
  /// @param isPage whether the response is a list page, which may be large
  /// @param content returns the object to send as JSON, or null for a response without a body
  /// @throws LimitException if there are too many large responses at once
  void send(
      Exchange exchange,
      int status,
      String caller,
      boolean isPage,
      Callable<@Nullable Object> content)
      throws Exception {
    var response = new ResponseBuffer(caller);
    try {
      if (isPage) {
        serializeWithPermit(response, content);
      } else {
        serialize(response, content);
      }
      response.send(exchange, status);
    } finally {
      response.giveBack();
    }
  }

  /// Sends the response of an endpoint that emulates another product's API, such as InfluxDB's. The
  /// response is charged to the same memory budget as all other responses.
  void send(
      Exchange exchange, String caller, ForeignEndpoint endpoint, ForeignEndpoint.Request request)
      throws IOException, InterruptedException {
    var response = new ResponseBuffer(caller);
    try {
      endpoint.handle(request, response);
      if (response.isOverBudget) {
        throw LimitException.tooManyLargeResponses();
      }
      response.send(exchange, response.length == 0 ? 204 : 200);
    } finally {
      response.giveBack();
    }
  }

  private void serializeWithPermit(ResponseBuffer response, Callable<@Nullable Object> content)
      throws Exception {
    if (!pagePermits.tryAcquire(PERMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw LimitException.tooManyLargeResponses();
    }
    try {
      serialize(response, content);
    } finally {
      pagePermits.release();
    }
  }

  /// Creates and serializes the content. This is a separate method so that the content object can
  /// be garbage collected while its JSON is being sent.
  private static void serialize(ResponseBuffer response, Callable<@Nullable Object> content)
      throws Exception {
    Object value = content.call();
    if (value != null) {
      Json.MAPPER.writeValue(response, value);
    }
    if (response.isOverBudget) {
      throw LimitException.tooManyLargeResponses();
    }
  }

  /// Buffers the bytes of a response, as long as the budget allows.
  private final class ResponseBuffer extends OutputStream {
    private final String caller;
    private final List<byte[]> pieces = new ArrayList<>();
    private long length;
    private long taken;
    private boolean isOverBudget;

    ResponseBuffer(String caller) {
      this.caller = caller;
    }

    @Override
    public void write(int b) {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int at, int count) {
      if (isOverBudget) {
        // do not throw, because Jackson would wrap the exception. `isOverBudget` is checked after
        // writing
        return;
      }
      if (length + count > SMALL_BYTES_MAX) {
        if (!budget.take(caller, count)) {
          isOverBudget = true;
          pieces.clear();
          return;
        }
        taken += count;
      }
      length += count;
      pieces.add(Arrays.copyOfRange(bytes, at, at + count));
    }

    void send(Exchange exchange, int status) throws IOException {
      if (length == 0) {
        exchange.sendResponseHeaders(status, -1);
        return;
      }
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, length);
      try (OutputStream out = exchange.getResponseBody()) {
        for (byte[] piece : pieces) {
          out.write(piece);
        }
      }
    }

    /// Returns the buffer's bytes to the memory budget. [#close] cannot do this, because Jackson
    /// closes the buffer before the response is sent.
    void giveBack() {
      if (taken > 0) {
        budget.giveBack(caller, taken);
      }
    }
  }
}
