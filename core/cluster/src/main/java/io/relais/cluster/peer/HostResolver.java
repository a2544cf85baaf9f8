package io.relais.cluster.peer;

import io.relais.runtime.Clock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the host names of the members, so that a DNS outage does not separate nodes that can
/// still reach each other. A name with a cached address resolves immediately to that address, and
/// is looked up again in the background. A lookup that fails or hangs leaves the cache unchanged.
///
/// Owner: guarded by this object's lock. Limits: one lookup at a time per name, and [#HOSTS_MAX]
/// names.
public final class HostResolver {
  private static final Logger LOG = LoggerFactory.getLogger(HostResolver.class);
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int HOSTS_MAX = 256;
  private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

  /// Starts a lookup without waiting for it.
  public interface Dns {
    CompletableFuture<InetAddress> lookUp(String host);
  }

  /// A lookup can block in native code for a long time, so it needs a platform thread.
  private static final Executor LOOKUP_THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("relais-dns").factory());

  private static final class Host {
    @Nullable InetAddress address;
    @Nullable CompletableFuture<InetAddress> lookup;
    long lookupNanos;
    boolean hasWarned;
  }

  private final Dns dns;
  private final Clock clock;
  private final Consumer<Map<String, InetAddress>> storage;
  private final LinkedHashMap<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);

  /// @param known the addresses from an earlier run of the node
  /// @param storage receives all addresses after each change, on the lookup's thread
  public HostResolver(
      Dns dns,
      Map<String, InetAddress> known,
      Consumer<Map<String, InetAddress>> storage,
      Clock clock) {
    this.dns = dns;
    this.storage = storage;
    this.clock = clock;
    known.forEach((name, address) -> host(name).address = address);
  }

  /// Implements [Dns] with the resolver of the operating system.
  public static CompletableFuture<InetAddress> lookUpInSystem(String host) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return InetAddress.getByName(host);
          } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
          }
        },
        LOOKUP_THREADS);
  }

  /// Resolves a host name. The returned future is already complete, unless the name has never been
  /// resolved.
  public CompletableFuture<InetAddress> resolve(String name) {
    if (isLiteral(name)) {
      return parse(name);
    }
    CompletableFuture<InetAddress> lookup = refresh(name);
    InetAddress known = lastKnown(name);
    return known == null ? lookup : CompletableFuture.completedFuture(known);
  }

  private static boolean isLiteral(String name) {
    return name.contains(":") || IPV4.matcher(name).matches();
  }

  /// Parses an IP address, which needs no lookup.
  private static CompletableFuture<InetAddress> parse(String literal) {
    try {
      return CompletableFuture.completedFuture(InetAddress.getByName(literal));
    } catch (UnknownHostException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Like [#resolve], but blocks until the address is known or the timeout expires.
  InetSocketAddress resolve(InetSocketAddress address, Duration timeout) throws IOException {
    return new InetSocketAddress(
        await(resolve(address.getHostString()), address, timeout), address.getPort());
  }

  /// Like [#resolve], but prefers a new lookup to the cached address. Meant for callers that cannot
  /// retry.
  InetSocketAddress resolveAnew(InetSocketAddress address, Duration timeout) throws IOException {
    String name = address.getHostString();
    if (!isLiteral(name)) {
      try {
        return new InetSocketAddress(await(refresh(name), address, timeout), address.getPort());
      } catch (UnknownHostException e) {
        LOG.debug("The lookup of {} has failed: {}", name, e.toString());
      }
    }
    return resolve(address, timeout);
  }

  private static InetAddress await(
      CompletableFuture<InetAddress> lookup, InetSocketAddress address, Duration timeout)
      throws IOException {
    try {
      return lookup.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      var unknown = new UnknownHostException("Cannot resolve " + address.getHostString());
      unknown.initCause(e);
      throw unknown;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while resolving " + address.getHostString());
    }
  }

  private synchronized @Nullable InetAddress lastKnown(String name) {
    return host(name).address;
  }

  /// Returns the newest lookup of the name, after starting a new one if it is due.
  private CompletableFuture<InetAddress> refresh(String name) {
    var next = new CompletableFuture<InetAddress>();
    CompletableFuture<InetAddress> recent = recentOrReplace(name, next);
    // start the lookup without holding this object's lock, because it may complete immediately
    if (recent == null) {
      var unused =
          dns.lookUp(name)
              .whenComplete((address, failure) -> onResult(name, address, failure, next));
    }
    return recent == null ? next : recent;
  }

  /// Registers `next` as the name's lookup if a new lookup is due.
  ///
  /// @return the lookup that is running or has just finished, or null if the caller must now start
  ///   `next`
  private synchronized @Nullable CompletableFuture<InetAddress> recentOrReplace(
      String name, CompletableFuture<InetAddress> next) {
    Host host = host(name);
    long ageNanos = clock.nanos() - host.lookupNanos;
    CompletableFuture<InetAddress> lookup = host.lookup;
    if (lookup == null || lookup.isDone() && ageNanos >= REFRESH_NANOS) {
      host.lookupNanos = clock.nanos();
      host.lookup = next;
      return null;
    }
    if (!lookup.isDone() && ageNanos > HANGING_NANOS) {
      warn(name, host);
    }
    return lookup;
  }

  private Host host(String name) {
    Host host = hosts.computeIfAbsent(name, unused -> new Host());
    if (hosts.size() > HOSTS_MAX) {
      hosts.pollFirstEntry();
    }
    return host;
  }

  private void onResult(
      String name,
      @Nullable InetAddress address,
      @Nullable Throwable failure,
      CompletableFuture<InetAddress> lookup) {
    boolean hasChanged = update(name, address);
    if (address == null) {
      lookup.completeExceptionally(failure);
    } else {
      lookup.complete(address);
    }
    if (hasChanged) {
      // lock `storage` instead of this object, because a hanging disk write must not block lookups
      synchronized (storage) {
        storage.accept(addresses());
      }
    }
  }

  /// @return whether the address has changed
  private synchronized boolean update(String name, @Nullable InetAddress address) {
    Host host = host(name);
    if (address == null) {
      warn(name, host);
      return false;
    }
    boolean hasChanged = !address.equals(host.address);
    host.address = address;
    host.hasWarned = false;
    return hasChanged;
  }

  private static void warn(String name, Host host) {
    if (host.address != null && !host.hasWarned) {
      host.hasWarned = true;
      LOG.warn(
          "DNS does not resolve {}, so this node continues with its last known address, {}",
          name,
          host.address.getHostAddress());
    }
  }

  private synchronized Map<String, InetAddress> addresses() {
    Map<String, InetAddress> addresses = new TreeMap<>();
    hosts.forEach(
        (name, host) -> {
          if (host.address != null) {
            addresses.put(name, host.address);
          }
        });
    return addresses;
  }
}
