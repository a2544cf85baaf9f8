package io.relais.features.discovery;

import io.relais.protocol.Mount;
import org.jspecify.annotations.Nullable;

/// Translates the topics and IDs in a discovery message to the topics and IDs that the broker uses.
/// If a tenant's client published the message, the tenant's topic prefix (its mount point) is added
/// to every topic that the message refers to.
///
/// The configured discovery prefix can itself include a mount point, as in `acme/homeassistant`.
/// For messages under such a prefix, `hasLocalTopics` and `hasOwnIds` are normally false.
///
/// @param mount the tenant's mount point, or null if the message belongs to no tenant
/// @param hasLocalTopics whether the message's topics are always relative to the tenant. If false,
///   the mount point is added only to topics that do not already start with it
/// @param hasOwnIds whether the tenant is added to device IDs. Under a discovery prefix that only
///   one tenant uses, IDs cannot collide, so they stay unchanged, as release 1.1.0 stored them
record Namespace(@Nullable Mount mount, boolean hasLocalTopics, boolean hasOwnIds) {
  /// Returns the topic of a discovery message as Home Assistant, Tasmota or Homie defines it, by
  /// removing the tenant's topic prefix where necessary.
  String conventionTopic(String brokerTopic) {
    return mount != null && hasLocalTopics ? mount.unmounted(brokerTopic) : brokerTopic;
  }

  /// @param topic a topic from a discovery message, or empty if the message specifies none
  String brokerTopic(String topic) {
    return mount == null || topic.isEmpty() || (!hasLocalTopics && mount.contains(topic))
        ? topic
        : mount.mounted(topic);
  }

  /// @throws IllegalArgumentException if adding the tenant's topic prefix makes a topic too long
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
