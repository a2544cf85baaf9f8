package io.relais.features.discovery;

import io.relais.api.CustomDevice;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.cluster.Store;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The devices that operators have defined, by key. They are stored for the whole cluster, and are
/// the `devices` section of a declaration.
///
/// Owner: any thread; calls may block. Limits: [#DEVICES_MAX].
final class CustomDevices implements Declarable {
  static final String COLLECTION = "discovery-custom";

  private static final int DEVICES_MAX = 1_000;

  private final DocumentStore store;
  private final DocumentCollection<CustomDevice> definitions;

  CustomDevices(DocumentStore store) {
    this.store = store;
    definitions = new DocumentCollection<>(store, COLLECTION, CustomDevice.class);
  }

  NavigableSet<String> keys() {
    return definitions.ids();
  }

  @Nullable CustomDevice get(String key) {
    return definitions.get(key);
  }

  List<DeviceAnnouncement> announcements() {
    return definitions.all().entrySet().stream()
        .map(entry -> CustomAnnouncement.of(entry.getKey(), entry.getValue()))
        .toList();
  }

  /// @param isNew whether to fail if the key is taken
  void put(String key, CustomDevice device, boolean isNew) {
    check(key, device);
    if (!keys().contains(key) && keys().size() >= DEVICES_MAX) {
      throw ApiException.conflict("There are already 1,000 custom devices, which is the limit");
    }
    if (!isNew) {
      definitions.put(key, device);
    } else if (!definitions.create(key, device)) {
      throw ApiException.conflict("There is already a custom device '" + key + "'");
    }
  }

  void remove(List<String> keys) {
    definitions.dropAll(keys);
  }

  private void check(String key, CustomDevice device) {
    if (!store.hasFormat(ClusterFormats.SEVENTH)) {
      throw ApiException.conflict("Custom devices cannot be added: " + Store.NOT_FINALIZED);
    }
    CustomDeviceCheck.require(key, device);
  }

  // ---- the declaration

  @Override
  public String section() {
    return "devices";
  }

  @Override
  public Object export() {
    return definitions.all();
  }

  @Override
  public void plan(Map<String, JsonNode> declared, Set<String> removed, ChangeSet changes) {
    changes.each(
        declared,
        CustomDevice.class,
        (key, device) -> {
          check(key, device);
          plan(key, device, changes);
        });
    removed.forEach(key -> plan(key, null, changes));
    Declarable.requireAtMost(DEVICES_MAX, keys(), declared.keySet(), removed);
  }

  private void plan(String key, @Nullable CustomDevice device, ChangeSet changes) {
    if (changes.differs(key, definitions.get(key), device)) {
      changes.add(() -> definitions.change(key, device));
    }
  }
}
