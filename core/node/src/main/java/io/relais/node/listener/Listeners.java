package io.relais.node.listener;

import io.relais.api.Certificate;
import io.relais.broker.Broker;
import io.relais.broker.connection.OpenListener;
import io.relais.broker.listener.Listener;
import io.relais.broker.listener.ListenerSettings;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.HostPort;
import io.relais.broker.settings.Transport;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.TenantSettings;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.node.config.ClusterConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.extension.Plugins;
import io.relais.node.settings.Settings;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the open listeners in line with the configuration.
///
/// Owner: one thread at a time may change the listeners, and any thread may read them. Limits: set
/// by the configuration.
public final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration ISOLATION_POLL_INTERVAL = Duration.ofSeconds(1);

  /// The configuration of one listener.
  private record ListenerSpec(
      ListenerConfiguration listener, ListenerSettings settings, AckLevel ackLevel) {}

  private record Open(ListenerSpec as, OpenListener handle) {
    ServingListener serving() {
      return new ServingListener(
          as.listener, handle.address(), handle.connections(), described(handle.chain()));
    }
  }

  /// Runs [#followReadiness]. Only cluster nodes start this worker.
  public final Worker readiness = Worker.platform("readiness", this::followReadiness);

  /// A cached result of [#clientAddress], with the inputs that it depends on. It is cached because
  /// other nodes request the address continually.
  private record ClientAddress(List<Open> listeners, Tenancy tenancy, String address) {}

  private final Interval errorLog;
  private final Isolation isolation = new Isolation();
  private final Clock clock;
  private final Broker broker;
  private final @Nullable SSLContext tls;
  private final Plugins plugins;
  private volatile List<Open> open = List.of();
  private volatile @Nullable ClientAddress clientAddress;
  private volatile boolean hasStarted;

  public Listeners(Broker broker, Clock clock, @Nullable SSLContext tls, Plugins plugins) {
    this.clock = clock;
    this.plugins = plugins;
    this.tls = tls;
    errorLog = new Interval(clock, Duration.ofMinutes(1));
    this.broker = broker;
  }

  public List<ServingListener> serving() {
    return open.stream().map(Open::serving).toList();
  }

  public List<OpenListener> handles() {
    return open.stream().map(Open::handle).toList();
  }

  /// Opens the ports of the listeners that have `only-when-ready` set if this node accepts clients,
  /// and closes them otherwise. Also disconnects clients, see [Isolation]. May be called from any
  /// thread that may block.
  ///
  /// @return the delay until the next call
  public synchronized Duration followReadiness() {
    Store store = broker.administration().store();
    boolean isReady = store.takesClients();
    ClusterView cluster = store.cluster();
    isolation.observe(cluster != null && cluster.isCutOff(), clock.nanos());
    boolean reachesWorkingNode = !isReady && store.reachesWorkingNode();
    Duration pause = ISOLATION_POLL_INTERVAL;
    for (Open listener : open) {
      if (isolation.disconnects(listener.as.listener.onlyWhenReady(), reachesWorkingNode)) {
        broker.disconnectCutOff(listener.handle);
      }
      try {
        listener.handle.setAccepting(isReady || !listener.as.listener.onlyWhenReady());
        pause = listener.as.listener.onlyWhenReady() ? POLL_INTERVAL : pause;
      } catch (IOException e) {
        pause = POLL_INTERVAL;
        if (errorLog.tryStart()) {
          LOG.error("{}; the node keeps trying", e.getMessage());
        }
      }
    }
    return pause;
  }

  /// Returns this node's address, to which another node can redirect its clients, for example
  /// before it stops. The address is empty if this node has only Unix sockets. It is also empty if
  /// the listeners belong to different tenants, because sending all clients to one listener would
  /// put some of them into the wrong tenant.
  public String clientAddress(String node, ClusterConfiguration cluster) {
    List<Open> listeners = open;
    Tenancy tenancy = broker.administration().access().tenancy();
    ClientAddress known = clientAddress;
    if (known == null || known.listeners != listeners || known.tenancy != tenancy) {
      known = new ClientAddress(listeners, tenancy, findClientAddress(node, cluster));
      clientAddress = known;
    }
    return known.address;
  }

  private String findClientAddress(String node, ClusterConfiguration cluster) {
    if (cluster.clientAddress() != null) {
      return cluster.clientAddress().toString();
    }
    List<ServingListener> all = new ArrayList<>(serving());
    if (all.stream().map(this::tenantOf).distinct().count() > 1) {
      return "";
    }
    all.sort(Comparator.comparing(serving -> serving.listener().isLocal()));
    for (ServingListener candidate : all) {
      if (candidate.address() instanceof InetSocketAddress at) {
        String host =
            at.getAddress().isAnyLocalAddress()
                ? cluster.address(node).getHostString()
                : candidate.listener().hostPort().host();
        return new HostPort(host, at.getPort()).toString();
      }
    }
    return "";
  }

  private Optional<TenantSettings> tenantOf(ServingListener serving) {
    return broker.administration().access().tenancy().settings().tenants().stream()
        .filter(tenant -> tenant.listeners().contains(serving.listener().name()))
        .findFirst();
  }

  /// Opens, changes and closes listeners to match the configuration. An unchanged listener keeps
  /// its clients.
  ///
  /// @param admin the configuration with which the admin listener was opened
  /// @throws IOException with a message that names the listener and the problem. Nothing has
  ///   changed in that case
  public void follow(Configuration configuration, Configuration admin) throws IOException {

    List<ListenerSpec> desired = new ArrayList<>();
    for (ListenerConfiguration listener : configuration.listeners()) {
      desired.add(
          new ListenerSpec(
              listener,
              Settings.listener(listener, configuration, admin.admin(), tls, plugins),
              listener.acknowledge(configuration.mqtt())));
    }
    List<Open> left = new ArrayList<>(open);
    @Nullable Open[] next = new Open[desired.size()];
    for (boolean same : new boolean[] {true, false}) {
      for (int i = 0; i < next.length; i++) {
        if (next[i] == null) {
          next[i] = takeFrom(left, desired.get(i), same);
        }
      }
    }
    List<Open> created = new ArrayList<>();
    List<Open> closed = new ArrayList<>();
    try {
      for (int i = 0; i < next.length; i++) {
        if (next[i] == null && left.stream().noneMatch(conflictsWith(desired.get(i)))) {
          next[i] = listen(desired.get(i), created);
        }
      }
      for (int i = 0; i < next.length; i++) {
        if (next[i] == null) {
          // check the new settings before the old listeners close and disconnect their clients
          Listener.verify(desired.get(i).settings);
        }
      }
      for (Open old : left) {
        broker.close(old.handle);
        closed.add(old);
      }
      for (int i = 0; i < next.length; i++) {
        if (next[i] == null) {
          next[i] = listen(desired.get(i), created);
        }
      }
    } catch (IOException | RuntimeException e) {
      created.forEach(listener -> broker.close(listener.handle));
      reopen(closed);
      throw e;
    }
    List<Open> now = new ArrayList<>();
    for (int i = 0; i < next.length; i++) {
      Open listener = next[i];
      if (listener != null) {
        ListenerSpec as = desired.get(i);
        if (!listener.as.equals(as)) {
          listener.handle.change(as.settings, as.ackLevel);
        }
        now.add(new Open(as, listener.handle));
      }
    }
    open = List.copyOf(now);
    // At startup, the program that runs the node announces the addresses.
    if (hasStarted) {
      created.forEach(
          listener ->
              LOG.info(
                  "Opened listener {} on {}",
                  listener.as.listener.name(),
                  listener.handle.address()));
    }
    hasStarted = true;
    readiness.wake();
  }

  /// Removes a matching listener from `left` and returns it, or returns null if none matches.
  ///
  /// @param same true to match a listener with equal settings, false to match a listener that can
  ///   take the new settings without being reopened
  private static @Nullable Open takeFrom(List<Open> left, ListenerSpec desired, boolean same) {
    for (Open candidate : left) {
      boolean fits =
          same
              ? candidate.as.settings.equals(desired.settings)
                  && candidate.as.ackLevel == desired.ackLevel
              : desired.settings.needsNoOtherSocket(candidate.as.settings);
      if (fits) {
        left.remove(candidate);
        return candidate;
      }
    }
    return null;
  }

  private static java.util.function.Predicate<Open> conflictsWith(ListenerSpec desired) {
    return old -> {
      boolean unix = desired.settings.transport() == Transport.UNIX;
      if (unix || old.as.settings.transport() == Transport.UNIX) {
        return desired.settings.bind().equals(old.as.settings.bind());
      }
      int port = desired.listener.hostPort().port();
      return port != 0 && port == old.as.listener.hostPort().port();
    };
  }

  private Open listen(ListenerSpec desired, List<Open> created) throws IOException {
    Open opened = new Open(desired, broker.listen(desired.settings, desired.ackLevel));
    created.add(opened);
    return opened;
  }

  private void reopen(List<Open> closed) {
    List<Open> now = new ArrayList<>(open);
    for (Open old : closed) {
      int at = now.indexOf(old);
      try {
        now.set(at, new Open(old.as, broker.listen(old.as.settings, old.as.ackLevel)));
      } catch (IOException e) {
        now.remove(at);
        LOG.error("After a failed change, a previous listener could not be opened again", e);
      }
    }
    open = List.copyOf(now);
  }

  private static @Nullable Certificate described(List<X509Certificate> chain) {
    if (chain.isEmpty()) {
      return null;
    }
    X509Certificate leaf = chain.getFirst();
    return new Certificate(
        leaf.getSubjectX500Principal().toString(),
        leaf.getIssuerX500Principal().toString(),
        names(leaf),
        Collections.min(
            chain.stream().map(certificate -> certificate.getNotAfter().toInstant()).toList()),
        chain.stream()
            .map(certificate -> certificate.getNotBefore().toInstant())
            .filter(Instant.now()::isBefore)
            .max(Comparator.naturalOrder())
            .orElse(null));
  }

  private static List<String> names(X509Certificate of) {
    try {
      return Stream.ofNullable(of.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .map(entry -> (Object) entry.get(1))
          .filter(String.class::isInstance)
          .map(String.class::cast)
          .toList();
    } catch (CertificateParsingException e) {
      return List.of("unreadable: " + e.getMessage());
    }
  }
}
