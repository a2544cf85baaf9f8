package io.relais.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.listener.Sockets;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.NodeBroker;
import io.relais.node.extension.Plugins;
import io.relais.server.config.ConfigurationLoader;
import io.relais.server.config.InvalidConfiguration;
import io.relais.server.config.Loaded;
import io.relais.server.config.Origin;
import io.relais.server.config.Problem;
import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Event;
import io.relais.spi.Interceptor;
import io.relais.spi.Message;
import io.relais.spi.Plugin;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/// Describes a broker. By default, it keeps everything in memory, listens on a free port of
/// 127.0.0.1, and lets every client in.
///
/// The methods override [#yaml] or [#configFile], and [#port] and [#listen] replace all listeners
/// of it. Environment variables are not read. A builder is for one thread, and can start several
/// brokers.
public final class RelaisBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(RelaisBuilder.class);
  private static final long MEMORY_BYTES = 256L << 20;
  private static final long MEMORY_BYTES_MIN = 16L << 20;
  private static final Pattern FEATURE =
      Pattern.compile(
          "(?:^|^authentication\\.(?!http)|\\.type is ')(bridges|influxdb|http|postgresql|sql|kafka|rabbitmq|redis|ldap)[ ']");
  private static final Map<String, String> PLUGIN_OF =
      Map.of("bridges", "bridge", "influxdb", "http", "postgresql", "sql");

  private final Map<String, String> keys = new LinkedHashMap<>();
  private final List<String> listeners = new ArrayList<>();
  private final Map<String, byte[]> users = new HashMap<>();
  private final List<Authenticator> authenticators = new ArrayList<>();
  private final List<Authorizer> authorizers = new ArrayList<>();
  private final List<Interceptor> interceptors = new ArrayList<>();
  private final List<Plugin> plugins = new ArrayList<>();
  private final List<Consumer<NodeBroker>> observers = new ArrayList<>();
  private @Nullable SSLContext tls;
  private boolean holdsClients;
  private @Nullable Integer port;
  private @Nullable Path file;
  private @Nullable String yaml;
  private @Nullable Boolean allowsAnonymous;
  private long memoryBytes = Math.min(MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 2);
  private Consumer<Throwable> onFailure = unused -> {};

  RelaisBuilder() {}

  /// Listens for MQTT on this port of 127.0.0.1; 0: on a free one. For other addresses, see
  /// [#listen].
  public RelaisBuilder port(int port) {
    this.port = port;
    return this;
  }

  /// Adds a listener, in place of the default one.
  ///
  /// @param address `[TRANSPORT://]HOST:PORT[/PATH]`, like `0.0.0.0:1883` or
  ///   `websocket://127.0.0.1:0`. The schemes of [Relais#listeners] work too
  public RelaisBuilder listen(String address) {
    listeners.add(
        address
            .replaceFirst("^ssl://", "tls://")
            .replaceFirst("^ws://", "websocket://")
            .replaceFirst("^wss://", "secure-websocket://"));
    return this;
  }

  /// Gives TLS to the listeners of [#listen] that need it, and have no certificate of their own.
  public RelaisBuilder tls(SSLContext context) {
    tls = Objects.requireNonNull(context);
    return this;
  }

  /// The same with the key in a store. Its certificate entries are the authorities for client
  /// certificates.
  ///
  /// @throws IllegalArgumentException if it has no key with this password
  public RelaisBuilder tls(KeyStore store, char[] keyPassword) {
    return tls(KeyStores.context(store, keyPassword));
  }

  /// For a restart: takes the ports that an earlier broker with the same listeners had, also for
  /// the dashboard.
  public RelaisBuilder portsOf(Relais earlier) {
    keys.putAll(earlier.bound());
    return this;
  }

  /// Keeps sessions and messages in this folder, so that they survive a restart. Needs
  /// `io.relais:relais-rocksdb`.
  public RelaisBuilder data(Path folder) {
    keys.put("data", folder.toString());
    return this;
  }

  /// Serves the dashboard and the REST API on this port of 127.0.0.1; 0: on a free one. Any key of
  /// the section `admin` turns them on, too. Needs `io.relais:relais-admin`.
  public RelaisBuilder dashboard(int port) {
    keys.put("admin.bind", "127.0.0.1:" + port);
    return this;
  }

  /// Makes this a node of a cluster. [#start] then waits for a majority, so start the nodes at the
  /// same time. Needs [#data] and `io.relais:relais-raft`.
  ///
  /// @param node the name of this node
  /// @param members `HOST:PORT` of each node, by name
  public RelaisBuilder cluster(String node, Map<String, String> members) {
    keys.put("node.id", node);
    keys.put(
        "cluster.members",
        new TreeMap<>(members)
            .entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining(",")));
    return this;
  }

  /// Adds a user. It is not stored.
  public RelaisBuilder user(String name, String password) {
    users.put(Objects.requireNonNull(name), password.getBytes(UTF_8));
    return this;
  }

  /// Whether clients without a user name may connect. By default, they may on loopback, unless
  /// there is a [#user] or an [#authenticator].
  public RelaisBuilder allowAnonymous(boolean allowed) {
    allowsAnonymous = allowed;
    return this;
  }

  /// The largest payload. The default is 1 MiB.
  public RelaisBuilder maxPayloadBytes(int bytes) {
    keys.put("limits.payload-bytes", Integer.toString(bytes));
    return this;
  }

  /// The number of event loops. The default is 1.
  public RelaisBuilder eventLoops(int count) {
    keys.put("threads.loops", Integer.toString(count));
    return this;
  }

  /// How much of the heap the broker counts on. Its limits for queues, buffers and a store in
  /// memory are shares of this. The default is 256 MiB, or half of the heap if that is less.
  ///
  /// @throws IllegalArgumentException below 16 MiB
  public RelaisBuilder memoryBytes(long bytes) {
    if (bytes < MEMORY_BYTES_MIN) {
      throw new IllegalArgumentException(
          "memoryBytes is %d; it must be at least 16 MiB".formatted(bytes));
    }
    memoryBytes = bytes;
    return this;
  }

  /// Sets any key of docs/configuration.md, like `set("limits.queue-messages", 500)`.
  ///
  /// @param value a text as in a file, a number, boolean, `Duration`, `Path` or `URI`, a `List` of
  ///   values, or a `Map` with the keys of a section
  /// @throws IllegalArgumentException for any other value
  public RelaisBuilder set(String key, Object value) {
    switch (value) {
      case Duration time -> keys.put(key, time.toMillis() + "ms");
      case CharSequence unused -> keys.put(key, value.toString());
      case Number unused -> keys.put(key, value.toString());
      case Boolean unused -> keys.put(key, value.toString());
      case Path unused -> keys.put(key, value.toString());
      case URI unused -> keys.put(key, value.toString());
      case List<?> items -> {
        keys.keySet().removeIf(other -> other.startsWith(key + "."));
        keys.put(key, "[]");
        for (int i = 0; i < items.size(); i++) {
          set(key + "." + i, items.get(i));
        }
      }
      case Map<?, ?> section when section.isEmpty() -> keys.put(key, "{}");
      case Map<?, ?> section -> section.forEach((name, inner) -> set(key + "." + name, inner));
      case null, default ->
          throw new IllegalArgumentException(
              "%s is %s; use a string, a number, a boolean, a Duration, Path, URI, List or Map"
                  .formatted(key, value == null ? "null" : "a " + value.getClass().getTypeName()));
    }
    return this;
  }

  /// Takes the text of a configuration file.
  ///
  /// @throws IllegalStateException if there is a text or a file already
  public RelaisBuilder yaml(String text) {
    requireNoFile();
    yaml = Objects.requireNonNull(text);
    return this;
  }

  /// Reads a configuration file.
  ///
  /// @throws IllegalStateException if there is a text or a file already
  public RelaisBuilder configFile(Path yamlFile) {
    requireNoFile();
    file = Objects.requireNonNull(yamlFile);
    return this;
  }

  /// To replace the first one would drop its users and access rules unnoticed.
  private void requireNoFile() {
    if (file != null || yaml != null) {
      throw new IllegalStateException(
          "Call yaml or configFile only once; to change individual settings, use set");
    }
  }

  /// Adds a source of users, which is asked before the configured ones. The broker does not close
  /// it.
  public RelaisBuilder authenticator(Authenticator authenticator) {
    authenticators.add(Objects.requireNonNull(authenticator));
    return this;
  }

  /// Adds a policy. The broker does not close it.
  public RelaisBuilder authorizer(Authorizer authorizer) {
    authorizers.add(Objects.requireNonNull(authorizer));
    return this;
  }

  /// Adds an interceptor, after the configured ones and those added before. The broker does not
  /// close it.
  public RelaisBuilder interceptor(Interceptor interceptor) {
    interceptors.add(Objects.requireNonNull(interceptor));
    return this;
  }

  /// Adds a plugin that is not a service on the class path. The configuration says which of its
  /// extensions run.
  public RelaisBuilder plugin(Plugin plugin) {
    plugins.add(Objects.requireNonNull(plugin));
    return this;
  }

  /// Gets the messages that are published on this node, from the first one on. Unlike
  /// [Relais#subscribe], it gets no retained messages from before, and none from other nodes.
  public RelaisBuilder onPublished(String filter, Consumer<Message> listener) {
    NodeBroker.requireFilter(filter);
    Objects.requireNonNull(listener);
    observers.add(broker -> broker.onPublished(filter, listener));
    return this;
  }

  /// As [Relais#onEvent], from the first client on.
  public RelaisBuilder onEvent(Consumer<Event> listener) {
    Objects.requireNonNull(listener);
    observers.add(broker -> broker.onEvent(listener));
    return this;
  }

  /// [#start] takes the ports, but clients, bridges and sources wait until [Relais#admitClients].
  /// So a program can subscribe first.
  public RelaisBuilder holdClients() {
    holdsClients = true;
    return this;
  }

  /// Is told when the broker has stopped by itself: its disk has failed, or an operator has removed
  /// it from its cluster. That is logged in any case.
  public RelaisBuilder onFailure(Consumer<Throwable> listener) {
    onFailure = Objects.requireNonNull(listener);
    return this;
  }

  /// Starts a broker. When this returns, clients can connect.
  ///
  /// @throws IllegalArgumentException with everything that is wrong with the settings, such as a
  ///   missing file or plugin
  /// @throws IllegalStateException if a library on the class path is too old
  /// @throws java.io.UncheckedIOException if a port, a store or the dashboard is not available.
  ///   Nothing runs then
  public Relais start() {
    var preloading =
        CompletableFuture.runAsync(
            Sockets::preload, Thread.ofPlatform().daemon().name("relais-preload")::start);
    requireJackson();
    Loaded loaded = load();
    preloading.join(); // two threads that initialize the same classes can wait for each other
    if (tls != null
        && loaded.configuration().listeners().stream()
            .noneMatch(one -> one.tls() != null && one.tls().fromProgram())) {
      throw new IllegalArgumentException(
          "No listener uses the configuration passed to tls(); add a TLS listener, like"
              + " listen(\"tls://0.0.0.0:8883\")");
    }
    loaded.warnings().forEach(LOG::warn);
    if (isSet(loaded, "log.level") || isSet(loaded, "log.format")) {
      LOG.warn("log.level, log.levels and log.format have no effect here; configure SLF4J instead");
    }
    List<Authenticator> sources = new ArrayList<>(authenticators);
    if (!users.isEmpty()) {
      sources.addFirst(authenticatorOf(Map.copyOf(users)));
    }
    var extensions = new HostExtensions(sources, authorizers, interceptors, tls, holdsClients);
    return new Relais(
        loaded,
        extensions,
        isSet(loaded, "admin."),
        memoryBytes,
        List.copyOf(observers),
        onFailure);
  }

  /// Otherwise the broker would start, and fail when it first needs JSON.
  private static void requireJackson() {
    try {
      Class.forName(JacksonAnnotationIntrospector.class.getName());
    } catch (ClassNotFoundException | LinkageError e) {
      throw new IllegalStateException(
          "com.fasterxml.jackson.core:jackson-annotations is too old for Jackson 3; use version 2.22 or later. With Spring Boot 3, set the property jackson-bom.version to 2.22.4",
          e);
    }
  }

  private static Authenticator authenticatorOf(Map<String, byte[]> passwords) {
    return (unused, name, given) -> {
      byte[] right = passwords.get(name);
      if (right == null) {
        return Authenticator.Decision.UNKNOWN;
      }
      return MessageDigest.isEqual(given, right)
          ? Authenticator.Decision.ACCEPT
          : Authenticator.Decision.REFUSE;
    };
  }

  private Loaded load() {
    Plugins installed = Plugins.onClassPath();
    for (Plugin one : plugins) {
      installed = installed.with(one);
    }
    Loaded loaded = load(keys, installed);
    if (allowsAnonymous == null && users.isEmpty() && authenticators.isEmpty()) {
      return loaded;
    }
    Map<String, String> all = new LinkedHashMap<>(keys);
    for (int i = 0; i < loaded.configuration().listeners().size(); i++) {
      String key = "listeners." + i + ".allow-anonymous";
      if (allowsAnonymous != null || !isSet(loaded, key)) {
        all.put(key, Boolean.toString(Boolean.TRUE.equals(allowsAnonymous)));
      }
    }
    return load(all, installed);
  }

  private Loaded load(Map<String, String> values, Plugins installed) {
    List<String> addresses = new ArrayList<>(listeners);
    if (port != null) {
      addresses.addFirst("127.0.0.1:" + port);
    }
    List<String> set =
        new ArrayList<>(
            values.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList());
    for (int i = 0; tls != null && i < addresses.size(); i++) {
      String section = "listeners." + i + ".tls.";
      if (addresses.get(i).matches("(tls|secure-websocket)://.*")
          && !values.containsKey(section + "certificate")
          && !values.containsKey(section + "acme")) {
        set.add(section + "from-program=true");
      }
    }
    try {
      return ConfigurationLoader.load(
          new ConfigurationLoader.Sources(file, Map.of(), addresses, set, false, yaml, true),
          installed);
    } catch (InvalidConfiguration e) {
      throw new IllegalArgumentException(
          e.problems().stream()
              .map(one -> inWordsOfTheBuilder(one) + dependencyFor(one.message(), installed))
              .collect(Collectors.joining("\n")),
          e);
    }
  }

  /// The options of the command mean nothing here.
  private static String inWordsOfTheBuilder(Problem problem) {
    return problem.origin() instanceof Origin.Option option && option.text().startsWith("--")
        ? problem.message()
        : problem.toString();
  }

  /// @return empty unless the problem is about a feature whose plugin is missing
  private static String dependencyFor(String problem, Plugins installed) {
    return FEATURE
        .matcher(problem)
        .results()
        .map(found -> PLUGIN_OF.getOrDefault(found.group(1), found.group(1)))
        .filter(name -> installed.all().stream().noneMatch(one -> one.name().equals(name)))
        .map(name -> ". Add the dependency io.relais:relais-" + name)
        .findFirst()
        .orElse("");
  }

  private static boolean isSet(Loaded loaded, String prefix) {
    return loaded.settings().stream()
        .anyMatch(
            one -> one.key().startsWith(prefix) && !(one.origin() instanceof Origin.Standard));
  }
}
