package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The topics of the devices that are in use or recorded. Messages on these topics must never be
/// evicted by a memory limit. The discovery topics of these devices are stored, so that after a
/// restart a node can reserve room for them before unused devices fill its memory.
///
/// Owner: the worker of [Discovery]. [#contains] may be called from any thread.
final class KeptTopics {
  private final DocumentStore store;
  private final DocumentCollection<String[]> configs; // discovery topics by device ID
  private volatile Set<String> topics = Set.of();

  KeptTopics(DocumentStore store) {
    this.store = store;
    configs = new DocumentCollection<>(store, "discovery-kept", String[].class);
  }

  boolean contains(String topic) {
    return topics.contains(topic);
  }

  Set<String> all() {
    return topics;
  }

  void load() {
    topics = configs.all().values().stream().flatMap(Stream::of).collect(Collectors.toSet());
  }

  void update(Set<String> ids, Inventory inventory) {
    Set<String> next = new HashSet<>();
    boolean writes = store.leads() && store.hasQuorum();
    for (String id : ids) {
      List<String> stored = List.of(requireNonNullElse(configs.get(id), new String[0]));
      next.addAll(stored);
      DeviceAnnouncement device = inventory.devices().get(id);
      if (device != null) {
        next.addAll(device.configs());
        device.followedTopics().forEach(next::add);
        if (writes && !Set.copyOf(stored).containsAll(device.configs())) {
          configs.putLater(
              // if this fails, the next update retries
              id, device.configs().toArray(String[]::new));
        }
      }
    }
    if (writes) {
      configs.ids().stream().filter(id -> !ids.contains(id)).toList().forEach(configs::dropLater);
    }
    topics = next;
  }
}
