package io.relais.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;
import static java.util.Objects.requireNonNull;

import io.relais.node.FeatureContext.Stage;
import io.relais.node.declared.Declarable;
import io.relais.node.feature.AlarmSource;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Meters;
import io.relais.rest.Operations;
import io.relais.server.config.Configuration;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running features of a node, and what they have registered.
///
/// Owner: the thread that starts and stops the node. Any thread may call the public methods.
public final class Features {
  private static final Logger LOG = LoggerFactory.getLogger(Features.class);

  private record Action(Stage stage, Runnable action) {}

  final List<Consumer<Operations>> routes = new CopyOnWriteArrayList<>();
  final List<AlarmSource> alarms = new CopyOnWriteArrayList<>();
  final List<Supplier<List<LimitCount>>> limits = new CopyOnWriteArrayList<>();
  final List<Consumer<Meters>> metrics = new CopyOnWriteArrayList<>();

  final List<Declarable> declarable = new CopyOnWriteArrayList<>();
  private final List<Action> actions = new CopyOnWriteArrayList<>();
  private final List<Feature> running = new CopyOnWriteArrayList<>();
  private final Map<Class<?>, Feature> byFactory = new HashMap<>();

  /// In the order of their names, so that the class path does not matter.
  static List<FeatureFactory<?>> onClassPath() {
    Map<String, FeatureFactory<?>> found = new TreeMap<>();
    for (FeatureFactory<?> factory :
        ServiceLoader.load(FeatureFactory.class, Features.class.getClassLoader())) {
      found.put(factory.getClass().getName(), factory);
    }
    try (InputStream list =
        requireNonNull(Features.class.getResourceAsStream("released-features.txt"))) {
      new String(list.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(name -> found.computeIfAbsent(name, Features::create));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.copyOf(found.values());
  }

  private static @Nullable FeatureFactory<?> create(String name) {
    try {
      return Class.forName(name).asSubclass(FeatureFactory.class).getConstructor().newInstance();
    } catch (ClassNotFoundException unused) {
      LOG.debug("{} is not on the class path", name);
      return null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot create " + name, e);
    }
  }

  <F extends Feature> F start(FeatureFactory<F> factory, FeatureContext context)
      throws IOException {
    @SuppressWarnings("unchecked") // a factory of the same class has made it
    F feature = (F) byFactory.get(factory.getClass());
    if (feature == null) {
      feature = factory.start(context);
      byFactory.put(factory.getClass(), feature);
      running.add(feature);
    }
    return feature;
  }

  void on(Stage stage, Runnable action) {
    actions.add(new Action(stage, action));
  }

  /// Each action runs once.
  void enter(Stage stage) {
    for (Action entry : List.copyOf(actions)) {
      if (entry.stage == stage && actions.remove(entry)) {
        entry.action.run();
      }
    }
  }

  /// See [Feature#reconfigure].
  Runnable reconfigure(Configuration next) throws IOException {
    List<Runnable> changes = new ArrayList<>();
    for (Feature feature : running.stream().sorted(comparing(Feature::isSource)).toList()) {
      changes.add(feature.reconfigure(next));
    }
    return () -> changes.forEach(Runnable::run);
  }

  void close() {
    Node.closeAll(running.reversed());
  }

  /// The features that implement an interface.
  public <T> List<T> all(Class<T> role) {
    return running.stream().filter(role::isInstance).map(role::cast).toList();
  }

  public void addRoutesTo(Operations operations) {
    routes.forEach(source -> source.accept(operations));
  }

  public void measure(Meters meters) {
    metrics.forEach(source -> source.accept(meters));
  }

  public List<LimitCount> limits() {
    return limits.stream().flatMap(one -> one.get().stream()).toList();
  }

  public List<Declarable> declarable() {
    return List.copyOf(declarable);
  }

  public List<AlarmSource> alarmSources() {
    return List.copyOf(alarms);
  }
}
