package io.relais.features.discovery;

import io.relais.protocol.Mount;
import org.jspecify.annotations.Nullable;

/// Turns the names in a discovery message into those of the broker. Whatever the message of a
/// tenant names lies in that tenant.
///
/// @param mount null: the message belongs to no tenant
/// @param hasLocalTopics false if the convention's own prefix reaches into the tenant, as with the
///   discovery prefix `acme/homeassistant`. A payload can then name topics with the mount point
/// @param hasOwnIds false for the tenant that contains the discovery prefix. No other device is
///   announced below that prefix, and the stored devices of release 1.1.0 have plain IDs
record Namespace(@Nullable Mount mount, boolean hasLocalTopics, boolean hasOwnIds) {
  /// The topic of a discovery message as its convention defines it.
  String conventionTopic(String brokerTopic) {
    return mount != null && hasLocalTopics ? mount.unmounted(brokerTopic) : brokerTopic;
  }

  /// @param topic empty: the message names none
  String brokerTopic(String topic) {
    return mount == null || topic.isEmpty() || (!hasLocalTopics && mount.contains(topic))
        ? topic
        : mount.mounted(topic);
  }

  /// @throws IllegalArgumentException if the mount point makes a topic too long
  DeviceAnnouncement apply(DeviceAnnouncement device) {
    if (mount == null) {
      return device;
    }
    return new DeviceAnnouncement(
        hasOwnIds ? mount.mountedId(device.id()) : device.id(),
        device.name(),
        device.model(),
        device.room(),
        device.configs().stream().map(this::brokerTopic).toList(),
        device.entities().stream().map(this::apply).toList(),
        device.availability().stream().map(this::apply).toList(),
        device.commandTopics().stream().map(this::brokerTopic).toList());
  }

  private Entity apply(Entity entity) {
    return new Entity(
        entity.id(),
        entity.name(),
        entity.unit(),
        entity.deviceClass(),
        entity.category(),
        entity.offAndOn(),
        entity.sources().stream().map(this::apply).toList(),
        entity.commands().stream().map(this::apply).toList(),
        apply(entity.liveness()),
        entity.nameTerms(),
        entity.stateClass());
  }

  private Liveness apply(Liveness liveness) {
    return new Liveness(
        liveness.mode(),
        liveness.signals().stream()
            .map(signal -> new Liveness.Signal(apply(signal.source()), signal.meanings()))
            .toList(),
        liveness.expiresMillis(),
        liveness.offMillis());
  }

  private ValueSource apply(ValueSource source) {
    return new ValueSource(brokerTopic(source.topic()), source.template(), source.topic());
  }

  private DeviceCommand apply(DeviceCommand command) {
    return new DeviceCommand(
        command.action(),
        brokerTopic(command.topic()),
        command.template(),
        command.qos(),
        command.retain());
  }
}
