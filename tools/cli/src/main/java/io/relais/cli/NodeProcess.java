package io.relais.cli;

import io.relais.broker.settings.HostPort;
import io.relais.broker.settings.Transport;
import io.relais.cli.text.Windows;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.loader.Loaded;
import io.relais.server.ServerNode;
import io.relais.server.log.StderrLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node in the foreground until a signal stops it.
///
/// Owner: the main thread starts the node and waits; the JVM's shutdown thread closes it.
final class NodeProcess {
  private NodeProcess() {}

  /// @return the exit code. The method only returns if the node fails
  static int run(ConfigurationOptions options, PrintWriter out, PrintWriter err)
      throws IOException, InterruptedException {
    shortenDnsCache();
    // Listeners use the pooled allocator, so Netty need not set up its adaptive one as well.
    System.getProperties().putIfAbsent("io.netty.allocator.type", "pooled");
    Loaded loaded = options.load();
    if (loaded.configuration().cluster() != null
        && !loaded.configuration().usesIsolatedCopy()
        && Windows.isRunning()) {
      err.println("relais: the configuration has a cluster section, but " + Windows.NO_CLUSTERS);
      return Failures.WRONG_CONFIGURATION;
    }
    StderrLog.follow(loaded.configuration().log());
    Logger log = LoggerFactory.getLogger("io.relais.Start");
    loaded.warnings().forEach(log::warn);

    CountDownLatch broken = new CountDownLatch(1);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    var hasStarted = new AtomicBoolean();
    ServerNode node =
        ServerNode.start(
            loaded,
            ServerNode.Extensions.NONE,
            Version.withCommit(),
            Supervision.isService(System.getenv(), ProcessHandle.current().pid()),
            cause -> {
              // Halt at once if the failure happens during startup, because the startup would
              // otherwise wait forever for the failed store.
              if (ServerNode.isUrgent(cause) || !hasStarted.get()) {
                halt(cause, err);
              }
              failure.set(cause);
              broken.countDown();
            });
    hasStarted.set(true);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> shutDown(node, failure.get(), err), "relais-end"));

    HangUp.onSignal(
        () -> {
          node.reload();
          Systemd.notifyReloaded(node.reloadProblem());
        });

    out.println(readyMessage(node.serving(), node.api(), node.isApiSecure()));
    if (options.lan) {
      LanGuide.print(node, out);
    } else {
      out.println("Dashboard (open it on this machine): " + dashboard(node));
      if (node.firstSignIn() != null) {
        out.println(node.firstSignIn());
      }
      LanGuide.hint(loaded, node.configuration().listeners()).ifPresent(out::println);
    }
    out.flush();
    Systemd.notifyReady();
    Heartbeat.start(node::isReady);
    broken.await();
    return Failures.FAILED;
  }

  /// Shortens the DNS cache time. By default, Java caches an address for 30 seconds, but nodes in
  /// containers get a new address at each start. This must run before the first DNS lookup.
  private static void shortenDnsCache() {
    if (Security.getProperty("networkaddress.cache.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", "3");
      Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }
  }

  /// Closes the node and halts the JVM explicitly. After a signal, the JVM's exit code would be 128
  /// plus the signal number, but a clean shutdown must exit with 0.
  ///
  /// @param failure the reason why the node can no longer store data, or null if nothing has failed
  private static void shutDown(ServerNode node, @Nullable Throwable failure, PrintWriter err) {
    try {
      node.close();
    } finally {
      halt(failure, err);
    }
  }

  private static void halt(@Nullable Throwable failure, PrintWriter err) {
    boolean isBroken = failure != null && !ServerNode.isRemoval(failure);
    if (failure != null) {
      String prefix =
          isBroken ? "stopped, because it can no longer store what it acknowledges: " : "";
      err.println("relais: " + prefix + failure.getMessage());
      err.flush();
    }
    Runtime.getRuntime().halt(isBroken ? Failures.FAILED : 0);
  }

  private static String dashboard(ServerNode node) {
    return scheme(node.isApiSecure()) + LanGuide.local(node.api()) + "/";
  }

  static String scheme(boolean secure) {
    return secure ? "https://" : "http://";
  }

  /// Builds the line `Relais is ready on ...`, which lists the node's addresses. Other programs
  /// wait for the beginning of this line.
  static String readyMessage(
      List<ServerNode.Serving> serving, InetSocketAddress api, boolean secure) {
    List<String> all = new ArrayList<>();
    List<String> local = new ArrayList<>();
    for (ServerNode.Serving endpoint : serving) {
      all.add(url(endpoint));
      if (endpoint.listener().isLocal()) {
        local.add(url(endpoint));
      }
    }
    String admin = scheme(secure) + new HostPort(api.getAddress().getHostAddress(), api.getPort());
    all.add(admin);
    if (api.getAddress().isLoopbackAddress()) {
      local.add(admin);
    }
    String where = String.join(", ", all);
    if (local.isEmpty()) {
      return "Relais is ready on " + where;
    }
    return "Relais is ready on %s (%s loopback: not reachable from other machines)"
        .formatted(
            where,
            local.size() == all.size()
                ? "all of it"
                : String.join(", ", local) + (local.size() == 1 ? " is" : " are"));
  }

  private static String url(ServerNode.Serving serving) {
    ListenerConfiguration listener = serving.listener();
    String transport = listener.transport().name().toLowerCase(Locale.ROOT).replace('_', '-');
    if (listener.transport() == Transport.UNIX
        || !(serving.address() instanceof InetSocketAddress address)) {
      return transport + "://" + listener.bind();
    }
    // Use the host as configured and the port that was actually bound.
    HostPort reached = new HostPort(listener.hostPort().host(), address.getPort());
    return transport + "://" + reached + listener.path();
  }
}
