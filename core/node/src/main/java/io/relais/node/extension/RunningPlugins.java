package io.relais.node.extension;

import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Interception;
import io.relais.broker.access.NamedPolicy;
import io.relais.protocol.Topics;
import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Interceptor;
import io.relais.spi.Plugin;
import io.relais.spi.Sink;
import io.relais.spi.Source;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Opens the extensions of a node, each behind the [PluginGuard] of its plugin.
///
/// Owner: the thread that starts the node. Afterwards, any thread.
public final class RunningPlugins implements AutoCloseable {
  private final Plugins plugins;
  private final HostExtensions host;
  private final Duration limit;
  private final Map<String, PluginGuard> guards = new TreeMap<>();
  private final List<Runnable> closing = new ArrayList<>();

  private volatile @Nullable NodeBroker broker;

  /// @param limit the timeout for calls that a client is waiting for
  public RunningPlugins(Plugins plugins, HostExtensions host, Duration limit) {
    this.plugins = plugins;
    this.host = host;
    this.limit = limit;
    for (InstalledPlugin installed : plugins.all()) {
      if (!installed.isBuiltIn()) {
        guards.put(installed.name(), new PluginGuard(installed.name(), installed.loader()));
      }
    }
    if (host.authenticators().size() + host.authorizers().size() + host.interceptors().size() > 0) {
      guards.putIfAbsent(
          HostExtensions.NAME,
          new PluginGuard(HostExtensions.NAME, Thread.currentThread().getContextClassLoader()));
    }
  }

  /// Starts the plugins, and gives them access to the node.
  public void start(NodeBroker running) throws IOException {
    broker = running;
    for (InstalledPlugin installed : plugins.all()) {
      Plugin plugin = installed.plugin();
      if (plugin != null && !installed.isBuiltIn()) {
        PluginGuard guard = guard(installed.name());
        await(
            "The plugin " + installed.name(),
            guard,
            () -> {
              plugin.onStart(running);
              return true;
            });
        closing.add(() -> guard.close(plugin::onStop));
      }
    }
  }

  private NodeBroker broker() {
    return Objects.requireNonNull(broker, "The node is still starting");
  }

  public Plugins plugins() {
    return plugins;
  }

  /// Returns the guards by plugin name. Built-in plugins have no guard.
  public Map<String, PluginGuard> guards() {
    return Collections.unmodifiableMap(guards);
  }

  private PluginGuard guard(String plugin) {
    return Objects.requireNonNull(guards.get(plugin));
  }

  private PluginGuard guardOf(Object settings) {
    return guard(plugins.ownerOf(settings.getClass()).name());
  }

  private boolean isBuiltIn(Object settings) {
    return plugins.ownerOf(settings.getClass()).isBuiltIn();
  }

  public Sink.Settings guarded(Sink.Settings settings) {
    return isBuiltIn(settings)
        ? settings
        : new GuardedSink.Settings(settings, guardOf(settings), PluginGuard.SLOW_CALL_TIMEOUT);
  }

  public Source.Settings guarded(Source.Settings settings) {
    return isBuiltIn(settings) ? settings : new GuardedSource(settings, guardOf(settings));
  }

  /// Opens an authenticator, which the caller must close.
  public GuardedAuthenticator open(String name, Authenticator.Settings settings)
      throws IOException {
    PluginGuard guard = guardOf(settings);
    return new GuardedAuthenticator(
        name, await("authentication." + name, guard, settings::open), guard, limit, this::broker);
  }

  public List<AuthenticationSource> authenticatorsOfHost() {
    return host.authenticators().stream()
        .<AuthenticationSource>map(
            authenticator ->
                new GuardedAuthenticator(
                    HostExtensions.NAME,
                    authenticator,
                    guard(HostExtensions.NAME),
                    limit,
                    this::broker))
        .toList();
  }

  /// Opens the configured authorizers, and adds the authorizers of the embedding program.
  public List<NamedPolicy> openAuthorizers(Map<String, Authorizer.Settings> configured)
      throws IOException {
    List<NamedPolicy> all = new ArrayList<>();
    for (var entry : configured.entrySet()) {
      String key = "authorization." + entry.getKey();
      PluginGuard guard = guardOf(entry.getValue());
      all.add(policy(key, closedLater(await(key, guard, entry.getValue()::open), guard), guard));
    }
    for (Authorizer authorizer : host.authorizers()) {
      all.add(policy("the authorizer of the application", authorizer, guard(HostExtensions.NAME)));
    }
    return all;
  }

  private NamedPolicy policy(String name, Authorizer authorizer, PluginGuard guard)
      throws IOException {
    return new NamedPolicy(
        name,
        new GuardedAuthorizer(
            authorizer, await(name, guard, authorizer::isStable), guard, limit, this::broker));
  }

  /// Opens the configured interceptors, and adds the interceptors of the embedding program.
  ///
  /// @return null if there are no interceptors
  public @Nullable Interception openInterceptors(Map<String, Interceptor.Settings> configured)
      throws IOException {
    List<InterceptorChain.Link> links = new ArrayList<>();
    for (var entry : configured.entrySet()) {
      String key = "interceptors." + entry.getKey();
      PluginGuard guard = guardOf(entry.getValue());
      links.add(link(key, closedLater(await(key, guard, entry.getValue()::open), guard), guard));
    }
    for (Interceptor interceptor : host.interceptors()) {
      links.add(link("An interceptor", interceptor, guard(HostExtensions.NAME)));
    }
    return links.isEmpty() ? null : new InterceptorChain(List.copyOf(links), limit, this::broker);
  }

  private static InterceptorChain.Link link(String key, Interceptor interceptor, PluginGuard guard)
      throws IOException {
    String filter = await(key, guard, interceptor::filter);
    String problem = Topics.problemWithFilter(filter);
    if (problem != null) {
      throw new IOException(
          "%s has the filter '%s', which is invalid: %s".formatted(key, filter, problem));
    }
    return new InterceptorChain.Link(interceptor, filter, guard);
  }

  private <T extends AutoCloseable> T closedLater(T extension, PluginGuard guard) {
    closing.add(() -> guard.close(extension));
    return extension;
  }

  private static <T> T await(String key, PluginGuard guard, Callable<T> opening)
      throws IOException {
    try {
      return guard.await("open", PluginGuard.SLOW_CALL_TIMEOUT, opening);
    } catch (IOException e) {
      throw new IOException(key + " cannot be opened: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("The node was stopped while it opened " + key, e);
    }
  }

  /// Call this after the broker is closed.
  @Override
  public void close() {
    closing.forEach(Runnable::run);
    guards.values().forEach(PluginGuard::close);
  }
}
