package io.relais.node.feature;

import static java.util.Comparator.comparing;

import io.relais.node.config.Configuration;
import io.relais.node.declared.Declarable;
import io.relais.rest.Operations;
import io.relais.runtime.Closeables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The running features of a node, and what they have registered.
///
/// Owner: the thread that starts and stops the node. Any thread may read the registrations.
public final class Features {

  private record Action(Stage stage, Runnable action) {}

  public final List<Consumer<Operations>> routes = new CopyOnWriteArrayList<>();
  public final List<AlarmSource> alarms = new CopyOnWriteArrayList<>();
  public final List<Supplier<List<LimitCount>>> limits = new CopyOnWriteArrayList<>();
  public final Map<String, Supplier<Collection<String>>> destinations = new ConcurrentHashMap<>();
  public final List<Consumer<Meters>> metrics = new CopyOnWriteArrayList<>();

  public final List<Declarable> declarable = new CopyOnWriteArrayList<>();
  private final List<Action> actions = new CopyOnWriteArrayList<>();
  private final List<Feature> running = new CopyOnWriteArrayList<>();

  public void add(Feature feature) {
    running.add(feature);
  }

  public void on(Stage stage, Runnable action) {
    actions.add(new Action(stage, action));
  }

  /// Runs the actions registered for this stage. Each action runs only once.
  public void enter(Stage stage) {
    for (Action entry : List.copyOf(actions)) {
      if (entry.stage == stage && actions.remove(entry)) {
        entry.action.run();
      }
    }
  }

  /// Prepares a configuration change in all features, and returns the action that applies it. See
  /// [Feature#reconfigure].
  public Runnable reconfigure(Configuration next) throws IOException {
    List<Runnable> changes = new ArrayList<>();
    for (Feature feature : running.stream().sorted(comparing(Feature::isSource)).toList()) {
      changes.add(feature.reconfigure(next));
    }
    return () -> changes.forEach(Runnable::run);
  }

  public void close() {
    Closeables.closeAll(running.reversed());
  }

  /// Returns the features that implement the interface `role`.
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
    return limits.stream().flatMap(supplier -> supplier.get().stream()).toList();
  }

  public List<Declarable> declarable() {
    return List.copyOf(declarable);
  }

  public List<AlarmSource> alarmSources() {
    return List.copyOf(alarms);
  }
}
