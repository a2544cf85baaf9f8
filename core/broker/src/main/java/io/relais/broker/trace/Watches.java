package io.relais.broker.trace;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All current trace requests of operators, see [Watch].
///
/// Owner: any thread may change the watches, under this object's lock. Each change replaces an
/// immutable array. Loops read the array when a client connects, and check all their connections
/// after a change.
public final class Watches {
  public static final Watch[] NONE = {};

  private volatile Watch[] current = NONE;

  public synchronized void add(Watch watch) {
    Watch[] more = Arrays.copyOf(current, current.length + 1);
    more[current.length] = watch;
    current = more;
  }

  public synchronized void remove(Watch watch) {
    current = Arrays.stream(current).filter(other -> !other.equals(watch)).toArray(Watch[]::new);
  }

  public boolean isEmpty() {
    return current.length == 0;
  }

  /// Returns the trace requests that match this client.
  public Watch[] of(String clientId, @Nullable String username, SocketAddress address) {
    List<Watch> found = new ArrayList<>(1);
    for (Watch watch : current) {
      if (watch.matches(clientId, username, address)) {
        found.add(watch);
      }
    }
    return found.isEmpty() ? NONE : found.toArray(NONE);
  }
}
