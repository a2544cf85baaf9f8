package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.api.Channel;
import io.relais.api.Items;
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

/// The REST endpoints for notification channels.
record ChannelEndpoints(
    Store store,
    NotificationSender messenger,
    Channels channels,
    Notifier notifier,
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
        .put(CHANNEL, Role.ADMINISTRATOR, "Create or replace a channel")
        .requiresUnscopedKey()
        .takes(Channel.class)
        .editsEntry("channels", "name")
        .does(this::put);
    operations
        .delete(CHANNEL, Role.ADMINISTRATOR, "Delete a channel that no alarm uses")
        .requiresUnscopedKey()
        .editsEntry("channels", "name")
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
    Map<String, String> problems = notifier.problems();
    return Pages.of(
        all.navigableKeySet(),
        call,
        name -> Channels.withoutSecrets(requireNonNull(all.get(name)), problems.get(name)));
  }

  private void put(Call call) {
    String name = call.path("name");
    Channel channel = channels.completed(name, call.body(Channel.class));
    channels.put(name, channel);
    audit.note(call, null, Map.of("name", name, "type", channel.type()));
  }

  private void delete(Call call) {
    String name = call.path("name");
    if (notifier.referencedChannels().contains(name)) {
      throw ApiException.conflict(
          "A data rule's alarm uses the channel '" + name + "'; remove it from that alarm first");
    }
    if (!channels.remove(name)) {
      throw ApiException.notFound("There is no channel '" + name + "'");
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
