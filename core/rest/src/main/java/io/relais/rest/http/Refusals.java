package io.relais.rest.http;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// Counts refused connections and requests by reason.
///
/// Owner: any thread.
public final class Refusals {
  public enum Reason {
    /// The operating system could not accept a connection.
    ACCEPT,
    /// The client's address has too many connections.
    ADDRESS,
    /// There are too many connections.
    CONNECTIONS,
    /// The client took too long to send the request or to read the response.
    TIME,
    /// The request is not HTTP.
    MALFORMED,
    /// The request line and headers are too large.
    HEAD,
    /// The body of the request is too large.
    BODY,
    /// Requests or responses use too much memory in total.
    MEMORY,
    /// There were too many failed sign-in attempts.
    SIGN_IN,
    /// The account or API key has too many open event streams.
    STREAMS;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Map<Reason, LongAdder> counts = new EnumMap<>(Reason.class);

  public Refusals() {
    for (Reason reason : Reason.values()) {
      counts.put(reason, new LongAdder());
    }
  }

  private LongAdder adder(Reason reason) {
    LongAdder adder = counts.get(reason);
    if (adder == null) {
      throw new IllegalStateException("no counter for " + reason);
    }
    return adder;
  }

  public void count(Reason reason) {
    adder(reason).increment();
  }

  public long get(Reason reason) {
    return adder(reason).sum();
  }
}
