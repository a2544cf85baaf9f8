package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.api.Channel;
import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.api.Role;
import io.relais.cluster.Store;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The REST endpoints for notification channels.
record ChannelEndpoints(
    Store store,
    NotificationSender messenger,
    Channels channels,
    Notifier notifier,
    Supplier<Map<String, String>> channelProblems,
    AuditLog audit) {
  private static final String CHANNEL = "/api/v1/channels/{name}";

  void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/channels",
            Role.ADMINISTRATOR,
            "List notification channels, without their secrets")
        .requiresUnscopedKey()
        .givesPageOf(Channel.class)
        .of(NodeScope.leader(store))
        .handler(this::list);
    operations
        .get(CHANNEL, Role.ADMINISTRATOR, "Show a channel, without its secret")
        .requiresUnscopedKey()
        .gives(Channel.class)
        .versioned(this::state)
        .handler(this::show);
    operations
        .put(CHANNEL, Role.ADMINISTRATOR, "Create or replace a channel")
        .requiresUnscopedKey()
        .takes(Channel.class)
        .editsEntry("channels", "name")
        .versioned(this::state)
        .does(this::put);
    operations
        .delete(CHANNEL, Role.ADMINISTRATOR, "Delete a channel that no alarm uses")
        .requiresUnscopedKey()
        .editsEntry("channels", "name")
        .versioned(this::state)
        .does(this::delete);
    operations
        .post(
            CHANNEL + "/test",
            Role.ADMINISTRATOR,
            "Send a test message through a channel, without saving it")
        .requiresUnscopedKey()
        .takes(Channel.class)
        .gives(Channel.Trial.class)
        .changes(Operation.Change.NONE)
        .handler(this::test);
  }

  private Items<Channel> list(Call call) {
    NavigableMap<String, Channel> all = channels.all();
    Map<String, String> problems = channelProblems.get();
    return Pages.of(
        all.navigableKeySet(),
        call,
        name -> Channels.withoutSecrets(requireNonNull(all.get(name)), problems.get(name)));
  }

  private @Nullable String state(Call call) {
    return channels.state(call.path("name"));
  }

  private Channel show(Call call) {
    Channel channel = channels.all().get(call.path("name"));
    if (channel == null) {
      throw noChannel(call.path("name"));
    }
    return Channels.withoutSecrets(channel, null);
  }

  private static ApiException noChannel(String name) {
    return ApiException.notFound("There is no channel '" + name + "'");
  }

  private void put(Call call) {
    String name = call.path("name");
    Channel before = channels.all().get(name);
    Channel channel = channels.completed(name, call.body(Channel.class));
    channels.put(name, channel);
    ObjectNode after = summary(channel);
    if (before != null) {
      JsonNode old = Json.MAPPER.valueToTree(before);
      JsonNode next = Json.MAPPER.valueToTree(channel);
      Stream.concat(old.propertyNames().stream(), next.propertyNames().stream())
          .filter(setting -> !after.has(setting) && !old.path(setting).equals(next.path(setting)))
          .forEach(setting -> after.put(setting, AuditLog.CHANGED));
    }
    audit.note(call, before == null ? null : summary(before), after);
  }

  /// The audit log has no other values of a channel, because even an ntfy topic is a secret.
  private static ObjectNode summary(Channel channel) {
    return Json.MAPPER
        .createObjectNode()
        .put("name", channel.name())
        .set("type", Json.MAPPER.valueToTree(channel.type()));
  }

  private void delete(Call call) {
    String name = call.path("name");
    if (notifier.referencedChannels().contains(name)) {
      throw ApiException.conflict(
          "A data rule's alarm uses the channel '" + name + "'; remove it from that alarm first");
    }
    if (!channels.remove(name)) {
      throw noChannel(name);
    }
    audit.note(call, Map.of("name", name), null);
  }

  private Channel.Trial test(Call call) throws InterruptedException {
    try {
      Channel channel = channels.completed(call.path("name"), call.body(Channel.class));
      Notification.Partial partial =
          messenger.send(
              channel,
              new Notification(
                  "Relais",
                  Notification.Priority.NORMAL,
                  AlarmFormatter.of(channel).trial(),
                  null));
      return new Channel.Trial(partial == null ? null : partial.reason());
    } catch (IOException e) {
      return new Channel.Trial(e.getMessage());
    }
  }
}
