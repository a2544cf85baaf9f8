package io.relais.features.discovery;

import io.relais.api.CustomDevice;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The `devices` section of a declaration, which holds the custom devices.
record DeclaredDevices(CustomDevices devices, DeviceOwnership ownership) implements Declarable {
  @Override
  public String section() {
    return "devices";
  }

  @Override
  public Object export() {
    return devices.all();
  }

  @Override
  public void plan(Map<String, JsonNode> declared, Set<String> removed, ChangeSet changes) {
    List<String> changed = new ArrayList<>();
    BiConsumer<String, @Nullable CustomDevice> planning =
        (key, device) -> {
          if (changes.differs(key, devices.get(key), device)) {
            changes.add(() -> devices.change(key, device));
            changed.add(key);
          }
        };
    Map<String, CustomDevice> desired = new HashMap<>();
    changes.each(
        declared,
        CustomDevice.class,
        (key, device) -> {
          devices.check(key, device);
          desired.put(key, device);
          planning.accept(key, device);
        });
    removed.forEach(key -> planning.accept(key, null));
    Declarable.requireAtMost(CustomDevices.DEVICES_MAX, devices.keys(), declared.keySet(), removed);
    devices.requireRoom(desired, removed);
    if (!changed.isEmpty()) {
      changes.around(storing -> ownership.redefine(changed, storing));
    }
  }
}
