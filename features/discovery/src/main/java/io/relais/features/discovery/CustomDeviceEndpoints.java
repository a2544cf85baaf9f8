package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.CustomDevice;
import io.relais.api.DiscoveredDevice;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The REST endpoints that propose and define custom devices. [DiscoveryEndpoints] shows, controls
/// and removes them like any other device.
///
/// @param isEnabled whether this node tracks devices (`admin.discovery`)
record CustomDeviceEndpoints(
    DeviceViews views,
    DeviceOwnership ownership,
    SeenTopics seen,
    AuditLog audit,
    boolean isEnabled) {
  private static final String CUSTOM = "/api/v1/discovery/custom";

  void addTo(Operations operations) {
    operations
        .get(CUSTOM, Role.OPERATOR, "List the definitions of custom devices")
        .givesPageOf(CustomDevice.Entry.class)
        .handler(this::list);
    operations
        .get(CUSTOM + "/{key}", Role.OPERATOR, "Show the definition of a custom device")
        .gives(CustomDevice.class)
        .versioned(this::state)
        .handler(this::show);
    operations
        .put(
            CUSTOM + "/{key}",
            Role.OPERATOR,
            "Add or replace a device that sends no discovery messages; its ID is custom:KEY")
        .query("create", boolean.class, "Fail if the key is in use")
        .requiresUnscopedKey()
        .editsEntry("devices", "key")
        .takes(CustomDevice.class)
        .gives(DiscoveredDevice.class)
        .versioned(this::state)
        .handler(this::put);
    operations
        .get(
            "/api/v1/discovery/topics",
            Role.OPERATOR,
            "List recently used topics that belong to no device; an API key also needs the subscribe:read scope")
        .query("filter", String.class, "Only topics that contain this text, ignoring case")
        .givesPageOf(CustomDevice.Sample.class)
        .handler(this::topics);
    operations
        .post(
            "/api/v1/discovery/proposal",
            Role.OPERATOR,
            "Propose a custom device from a topic's messages; an API key also needs the subscribe:read scope")
        .readOnly()
        .takes(CustomDevice.Sample.class)
        .gives(CustomDevice.Entry.class)
        .handler(this::propose);
  }

  private CustomDevices custom() {
    return views.discovery().custom;
  }

  private Items<CustomDevice.Entry> list(Call call) {
    return Pages.of(
        custom().keys(),
        call,
        key -> {
          CustomDevice device = custom().get(key);
          return device == null ? null : new CustomDevice.Entry(key, device);
        });
  }

  private @Nullable CustomDevice state(Call call) {
    return custom().get(call.path("key"));
  }

  private CustomDevice show(Call call) {
    CustomDevice device = state(call);
    if (device == null) {
      throw ApiException.notFound("There is no custom device '" + call.path("key") + "'");
    }
    return device;
  }

  private DiscoveredDevice put(Call call) {
    if (!isEnabled) {
      throw ApiException.conflict("This node tracks no devices; set admin.discovery to true");
    }
    String key = call.path("key");
    CustomDevice before = custom().get(key);
    CustomDevice after = call.body(CustomDevice.class);
    DeviceAnnouncement device = ownership.define(key, after, call.flag("create"));
    audit.note(call, before, after);
    return views.forCaller(call.caller()).of(device);
  }

  private Items<CustomDevice.Sample> topics(Call call) {
    call.caller().needs(Role.OPERATOR, Caller.PAYLOADS);
    NavigableMap<String, String> payloads =
        new TreeMap<>(seen.withRetained(requireNonNullElse(call.query("filter"), "")));
    return Pages.of(
        payloads.navigableKeySet(),
        call,
        topic -> new CustomDevice.Sample(topic, payloads.get(topic)));
  }

  private CustomDevice.Entry propose(Call call) {
    call.caller().needs(Role.OPERATOR, Caller.PAYLOADS);
    CustomDevice.Sample sample = call.body(CustomDevice.Sample.class);
    CustomDeviceCheck.requireTopic(sample.topic());
    String topic = sample.topic();
    String base = DeviceProposal.baseOf(topic);
    SortedMap<String, String> payloads = seen.containing(base);
    // A retained message is whole, whereas a remembered one may be cut.
    for (String filter : new String[] {topic, base + "/+"}) {
      views
          .discovery()
          .firstRetained(
              filter,
              (other, message) -> {
                if (other.equals(topic) || seen.isFree(other)) {
                  payloads.put(other, message.text());
                }
              });
    }
    if (sample.payload() != null) {
      payloads.put(topic, requireNonNull(sample.payload()));
    }
    return DeviceProposal.of(topic, payloads, key -> custom().keys().contains(key));
  }
}
