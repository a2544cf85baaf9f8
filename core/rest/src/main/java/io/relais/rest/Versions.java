package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.control.DocumentCollection;
import io.relais.formats.Sha256;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends the version of an editable resource as `ETag`, and refuses a change whose [Precondition]
/// does not hold.
///
/// Owner: any thread that may block. A node changes a resource for one request at a time. In a
/// cluster, a change also holds a lease in the store, which brings this node up to date and
/// excludes the changes of other nodes.
final class Versions {
  private static final int LOCKS = 64;
  private static final Duration LEASE_TIME = Duration.ofSeconds(30);
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(5);
  private static final long LEASE_POLL_MILLIS = 20;

  private final List<Lock> locks = Stream.<Lock>generate(ReentrantLock::new).limit(LOCKS).toList();
  private final @Nullable DocumentCollection<Long> leases; // start times, by resource
  private final LongSupplier logTimeMillis;
  private final Clock clock;

  /// @param leases null on a single node
  Versions(@Nullable DocumentCollection<Long> leases, LongSupplier logTimeMillis, Clock clock) {
    this.leases = leases;
    this.logTimeMillis = logTimeMillis;
    this.clock = clock;
  }

  @Nullable Object handle(Operation operation, Call call, Callable<@Nullable Object> handler)
      throws Exception {
    Function<Call, @Nullable Object> state = operation.state();
    if (state == null) {
      return handler.call();
    }
    if (operation.readOnly()) {
      // The version is read first. If it were newer than the body, a stale save would succeed.
      String version = Precondition.versionOf(state.apply(call));
      Object response = handler.call();
      send(call, version);
      return response;
    }
    var precondition = Precondition.of(call.exchange().getRequestHeaders());
    Callable<@Nullable Object> change =
        () -> {
          precondition.check(Precondition.versionOf(state.apply(call)));
          Object response = handler.call();
          send(call, Precondition.versionOf(state.apply(call)));
          return response;
        };
    String resource = lockName(operation, call);
    Lock lock = locks.get(Math.floorMod(resource.hashCode(), LOCKS));
    lock.lockInterruptibly();
    try {
      return leases == null
          ? change.call()
          : withLease(leases, Sha256.hex(resource.getBytes(UTF_8)), change);
    } finally {
      lock.unlock();
    }
  }

  /// The endpoints that change the configuration share one lock, because they share its version.
  private static String lockName(Operation operation, Call call) {
    Operation.Edits edits = operation.edits();
    if (edits != null && edits.section().equals("configuration")) {
      return edits.section();
    }
    return operation.path().text() + new TreeMap<>(call.paths());
  }

  private @Nullable Object withLease(
      DocumentCollection<Long> all, String id, Callable<@Nullable Object> change) throws Exception {
    long startNanos = clock.nanos();
    while (!all.create(id, logTimeMillis.getAsLong())) {
      Long since = all.get(id);
      if (since != null && logTimeMillis.getAsLong() - since > LEASE_TIME.toMillis()) {
        all.drop(id); // its node has failed
      } else if (clock.nanos() - startNanos > LEASE_TIMEOUT.toNanos()) {
        throw ApiException.unavailable("Another node is saving a change to this entry; try again");
      } else {
        TimeUnit.MILLISECONDS.sleep(LEASE_POLL_MILLIS);
      }
    }
    try {
      return change.call();
    } finally {
      all.dropLater(id);
    }
  }

  private static void send(Call call, @Nullable String version) {
    if (version != null) {
      call.exchange().getResponseHeaders().set("ETag", '"' + version + '"');
    }
  }
}
