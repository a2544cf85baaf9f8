package io.relais.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.listener.Sockets;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.NodeBroker;
import io.relais.node.extension.Plugins;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Origin;
import io.relais.node.loader.Problem;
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
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/// Configures and starts an embedded broker. Get a builder from [Relais#builder].
///
/// By default, the broker keeps everything in memory, listens on a free port of 127.0.0.1, and
/// accepts every client.
///
/// Settings made with the builder's methods override those from [#yaml] or [#configFile], and
/// [#port] and [#listen] replace all listeners of that configuration. Environment variables are
/// ignored. Most values are validated only by [#start].
///
/// This class is not thread-safe. One builder can start several brokers.
public final class RelaisBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(RelaisBuilder.class);
  private static final long MEMORY_BYTES = 256L << 20;
  private static final long MEMORY_BYTES_MIN = 16L << 20;
  private static final Pattern FEATURE =
      Pattern.compile("(?:^|^authentication\\.(?!http)|\\.type is ')([a-z0-9-]+)[ ']");

  /// The plugin that provides each section or `type` of the configuration. A plugin that is missing
  /// from the class path cannot supply this information itself.
  private static final Map<String, String> PLUGIN_OF =
      Map.ofEntries(
          Map.entry("bridges", "bridge"),
          Map.entry("http", "http"),
          Map.entry("influxdb", "http"),
          Map.entry("kafka", "kafka"),
          Map.entry("ldap", "ldap"),
          Map.entry("mysql", "sql"),
          Map.entry("postgresql", "sql"),
          Map.entry("rabbitmq", "rabbitmq"),
          Map.entry("redis", "redis"),
          Map.entry("sql", "sql"));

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

  /// Listens for MQTT connections on a port of 127.0.0.1. This is the first listener, ahead of any
  /// that you add with [#listen]. Use `listen` for other addresses.
  ///
  /// @param port The TCP port, or 0 for any free port.
  public RelaisBuilder port(int port) {
    this.port = port;
    return this;
  }

  /// Listens for MQTT connections on an address. Call this method once for each address. The
  /// default listener on a free port of 127.0.0.1 is then not opened.
  ///
  /// @param address The address as `[TRANSPORT://]HOST:PORT[/PATH]`, such as `0.0.0.0:1883` or
  ///   `websocket://127.0.0.1:0`. Port 0 selects a free port. The transport can also be a URI
  ///   scheme that [Relais#listeners] returns, such as `ssl`, `ws` or `wss`.
  public RelaisBuilder listen(String address) {
    listeners.add(
        address
            .replaceFirst("^ssl://", "tls://")
            .replaceFirst("^ws://", "websocket://")
            .replaceFirst("^wss://", "secure-websocket://"));
    return this;
  }

  /// Sets the TLS context for the `tls` and `secure-websocket` listeners added with [#listen],
  /// except those that have their own certificate. [#start] fails if no listener uses the context.
  public RelaisBuilder tls(SSLContext context) {
    tls = Objects.requireNonNull(context);
    return this;
  }

  /// Sets the TLS context like [#tls(SSLContext)], from a key store.
  ///
  /// @param store A loaded key store with the server's private key and certificate. Its trusted
  ///   certificate entries are the certificate authorities (CAs) for client certificates.
  /// @param keyPassword The password of the private key.
  /// @throws IllegalArgumentException If the store has no private key, is not loaded, or the
  ///   password is wrong.
  public RelaisBuilder tls(KeyStore store, char[] keyPassword) {
    return tls(KeyStores.context(store, keyPassword));
  }

  /// Reuses the ports of an earlier broker, including its dashboard port, so that clients can
  /// reconnect after a restart.
  ///
  /// @param earlier A broker that had the same listeners. Close it before you start the new one.
  public RelaisBuilder portsOf(Relais earlier) {
    keys.putAll(earlier.bound());
    return this;
  }

  /// Stores sessions and messages on disk, so that they survive a restart. This requires the
  /// dependency `io.relais:relais-rocksdb`.
  ///
  /// @param folder The data directory.
  public RelaisBuilder data(Path folder) {
    keys.put("data", folder.toString());
    return this;
  }

  /// Serves the dashboard and the REST API on a port of 127.0.0.1. They are off unless you call
  /// this method or configure any setting in the `admin` section. They require the dependency
  /// `io.relais:relais-admin`.
  ///
  /// @param port The TCP port, or 0 for any free port.
  public RelaisBuilder dashboard(int port) {
    keys.put("admin.bind", "127.0.0.1:" + port);
    return this;
  }

  /// Makes the broker a node of a cluster. [#start] then waits for a majority of the nodes, so
  /// start them concurrently. This requires [#data] and the dependency `io.relais:relais-raft`.
  ///
  /// @param node The name of this node.
  /// @param members A map from the name of each node, including this one, to the `HOST:PORT` at
  ///   which the other nodes reach it.
  public RelaisBuilder cluster(String node, Map<String, String> members) {
    keys.put("node.id", node);
    keys.put(
        "cluster.members",
        new TreeMap<>(members)
            .entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(",")));
    return this;
  }

  /// Adds a user that clients can log in as, or replaces the password of a user added earlier.
  /// These users are kept in memory only, and are checked before any [#authenticator] or any login
  /// method in the configuration.
  ///
  /// @see #allowAnonymous
  public RelaisBuilder user(String name, String password) {
    users.put(Objects.requireNonNull(name), password.getBytes(UTF_8));
    return this;
  }

  /// Sets whether clients without a user name may connect, on all listeners. By default, they may
  /// connect on loopback only, and only if you have added no [#user] or [#authenticator].
  public RelaisBuilder allowAnonymous(boolean allowed) {
    allowsAnonymous = allowed;
    return this;
  }

  /// Sets the maximum payload size in bytes (`limits.payload-bytes`). The default is 1 MiB.
  public RelaisBuilder maxPayloadBytes(int bytes) {
    keys.put("limits.payload-bytes", Integer.toString(bytes));
    return this;
  }

  /// Sets the number of event loops, which are the threads that serve connections
  /// (`threads.loops`). The default is 1.
  public RelaisBuilder eventLoops(int count) {
    keys.put("threads.loops", Integer.toString(count));
    return this;
  }

  /// Sets the broker's memory budget within the JVM's heap. The broker's limits for queues, buffers
  /// and data that it keeps in memory are fractions of this amount. The default is 256 MiB, or half
  /// of the maximum heap size if that is less.
  ///
  /// @param bytes The amount in bytes, at least 16 MiB.
  /// @throws IllegalArgumentException If the amount is less than 16 MiB.
  public RelaisBuilder memoryBytes(long bytes) {
    if (bytes < MEMORY_BYTES_MIN) {
      throw new IllegalArgumentException(
          "memoryBytes is %d; it must be at least 16 MiB".formatted(bytes));
    }
    memoryBytes = bytes;
    return this;
  }

  /// Sets any setting from `docs/configuration.md`, for example `set("limits.queue-messages",
  /// 500)`.
  ///
  /// @param key The full name of the setting or section. A number selects a list element, as in
  ///   `listeners.0.tls`.
  /// @param value A string in the notation of the configuration file, a number, a boolean, a
  ///   `Duration`, a `Path`, a `URI`, a `List` of values, or a `Map` with the settings of a
  ///   section.
  /// @throws IllegalArgumentException If the value is null or has any other type.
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

  /// Uses a YAML string as the configuration file.
  ///
  /// @param text The content of a configuration file.
  /// @throws IllegalStateException If this method or [#configFile] has already been called.
  public RelaisBuilder yaml(String text) {
    requireNoFile();
    yaml = Objects.requireNonNull(text);
    return this;
  }

  /// Uses a configuration file, which [#start] reads.
  ///
  /// @param yamlFile The path of the YAML file.
  /// @throws IllegalStateException If this method or [#yaml] has already been called.
  public RelaisBuilder configFile(Path yamlFile) {
    requireNoFile();
    file = Objects.requireNonNull(yamlFile);
    return this;
  }

  /// Throws if [#yaml] or [#configFile] has already been called. A second call would replace the
  /// first configuration, and silently discard its users and access rules.
  private void requireNoFile() {
    if (file != null || yaml != null) {
      throw new IllegalStateException(
          "Call yaml or configFile only once; to change individual settings, use set");
    }
  }

  /// Adds an authenticator. Authenticators are queried in the order in which you add them, after
  /// the users from [#user] and before the login methods in the configuration, such as a password
  /// file or LDAP.
  ///
  /// [Authenticator] describes threads, time limits and failures. The broker does not close the
  /// authenticator.
  public RelaisBuilder authenticator(Authenticator authenticator) {
    authenticators.add(Objects.requireNonNull(authenticator));
    return this;
  }

  /// Adds an authorizer. An action is allowed only if the access rules and all authorizers allow
  /// it.
  ///
  /// [Authorizer] describes threads, time limits and failures. The broker does not close the
  /// authorizer.
  public RelaisBuilder authorizer(Authorizer authorizer) {
    authorizers.add(Objects.requireNonNull(authorizer));
    return this;
  }

  /// Adds an interceptor, which runs after the configured interceptors and those added earlier.
  ///
  /// [Interceptor] describes threads, time limits and failures. The broker does not close the
  /// interceptor.
  public RelaisBuilder interceptor(Interceptor interceptor) {
    interceptors.add(Objects.requireNonNull(interceptor));
    return this;
  }

  /// Adds a plugin instance. You need this method only for a plugin that is not listed in
  /// `META-INF/services`, because the broker finds listed plugins on the class path by itself. As
  /// with any [Plugin], the configuration determines which of its extensions run.
  public RelaisBuilder plugin(Plugin plugin) {
    plugins.add(Objects.requireNonNull(plugin));
    return this;
  }

  /// Registers a listener for the messages that are published on this node, starting with the very
  /// first message. Unlike with [Relais#subscribe], the listener receives neither previously
  /// retained messages nor messages from other nodes.
  ///
  /// The listener stays registered until the broker stops. [Subscription] describes how it is
  /// called.
  ///
  /// @param filter An MQTT topic filter.
  /// @param listener Receives the matching messages.
  /// @throws IllegalArgumentException If the filter is invalid.
  public RelaisBuilder onPublished(String filter, Consumer<Message> listener) {
    NodeBroker.requireFilter(filter);
    Objects.requireNonNull(listener);
    observers.add(broker -> broker.onPublished(filter, listener));
    return this;
  }

  /// Registers an event listener like [Relais#onEvent], but before the first client can connect.
  /// The listener stays registered until the broker stops.
  public RelaisBuilder onEvent(Consumer<Event> listener) {
    Objects.requireNonNull(listener);
    observers.add(broker -> broker.onEvent(listener));
    return this;
  }

  /// Keeps clients waiting until you call [Relais#admitClients], so that the application can
  /// subscribe before the first message arrives. Bridges to other brokers and
  /// [sources][io.relais.spi.Source] wait too. [#start] still binds the ports.
  public RelaisBuilder holdClients() {
    holdsClients = true;
    return this;
  }

  /// Sets the listener that is called if the broker stops by itself, for example because its disk
  /// has failed or an operator has removed it from its cluster. The broker logs the error with or
  /// without a listener, and does not restart.
  ///
  /// The listener is called at most once, on a dedicated thread, after the broker has stopped. It
  /// may block. If it throws, the exception is ignored. It is not called for a normal
  /// [Relais#close].
  ///
  /// @param listener Receives the cause. It replaces any listener that was set earlier.
  public RelaisBuilder onFailure(Consumer<Throwable> listener) {
    onFailure = Objects.requireNonNull(listener);
    return this;
  }

  /// Starts a broker. When this method returns, clients can connect, unless you have called
  /// [#holdClients]. If it throws, nothing is left running.
  ///
  /// @return The running broker, which the caller must close.
  /// @throws IllegalArgumentException If the settings are invalid, or refer to a missing file or
  ///   plugin. The message lists all errors.
  /// @throws IllegalStateException If a library on the class path is too old.
  /// @throws java.io.UncheckedIOException If a port cannot be bound, the broker's storage cannot be
  ///   opened, or the dashboard or a plugin fails to start.
  public Relais start() {
    var preloading =
        CompletableFuture.runAsync(
            Sockets::preload, Thread.ofPlatform().daemon().name("relais-preload")::start);
    requireJackson();
    Loaded loaded = load();
    preloading.join(); // avoids a class initialization deadlock with the preloading thread
    if (tls != null
        && loaded.configuration().listeners().stream()
            .noneMatch(listener -> listener.tls() != null && listener.tls().fromProgram())) {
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

  /// Fails early if Jackson is unusable. Otherwise, the broker would start, and fail when it first
  /// needs JSON.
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
      byte[] expected = passwords.get(name);
      if (expected == null) {
        return Authenticator.Decision.UNKNOWN;
      }
      return MessageDigest.isEqual(given, expected)
          ? Authenticator.Decision.ACCEPT
          : Authenticator.Decision.REFUSE;
    };
  }

  private Loaded load() {
    Plugins installed = Plugins.onClassPath();
    for (Plugin plugin : plugins) {
      installed = installed.with(plugin);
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
            values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList());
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
              .map(
                  problem ->
                      describeForBuilder(problem) + dependencyFor(problem.message(), installed))
              .collect(Collectors.joining("\n")),
          e);
    }
  }

  /// Formats a configuration error for users of the builder. The builder passes its settings to the
  /// configuration loader as command-line options, which the user has never seen. So if the error
  /// comes from such an option, the option is left out of the message.
  private static String describeForBuilder(Problem problem) {
    return problem.origin() instanceof Origin.Option option && option.text().startsWith("--")
        ? problem.message()
        : problem.toString();
  }

  /// Returns advice on which dependency to add if a configuration error is caused by a missing
  /// plugin, and otherwise an empty string.
  private static String dependencyFor(String problem, Plugins installed) {
    return FEATURE
        .matcher(problem)
        .results()
        .flatMap(found -> Stream.ofNullable(PLUGIN_OF.get(found.group(1))))
        .filter(name -> installed.all().stream().noneMatch(plugin -> plugin.name().equals(name)))
        .map(name -> ". Add the dependency io.relais:relais-" + name)
        .findFirst()
        .orElse("");
  }

  private static boolean isSet(Loaded loaded, String prefix) {
    return loaded.settings().stream()
        .anyMatch(
            setting ->
                setting.key().startsWith(prefix) && !(setting.origin() instanceof Origin.Standard));
  }
}
