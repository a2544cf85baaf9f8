package io.relais.features.alarms;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Channel;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.FieldCheck;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Exports and applies the `channels` section of the declarative configuration.
record DeclaredChannels(Channels channels, DocumentCollection<Channel> documents)
    implements Declarable {
  @Override
  public String section() {
    return "channels";
  }

  @Override
  public Object export() {
    Map<String, Channel> all = channels.all();
    all.replaceAll(
        (name, channel) ->
            Channels.with(
                channel,
                Channels.hasSecretUrl(channel.type()) ? KEPT : channel.url(),
                hasSecret(channel) ? KEPT : null,
                null));
    return all;
  }

  private static boolean hasSecret(Channel channel) {
    return !requireNonNullElse(channel.secret(), "").isEmpty();
  }

  @Override
  public void plan(Map<String, JsonNode> desired, Set<String> removed, ChangeSet changes) {
    changes.each(
        desired,
        Channel.class,
        (name, given) -> {
          new FieldCheck()
              .require(
                  !KEPT.equals(given.url()) || documents.get(name) != null,
                  "url",
                  "is not stored here; supply it with from-file or from-env")
              .throwIfAny();
          boolean keepsSecret = KEPT.equals(given.secret());
          Channel whole =
              channels.completed(
                  name,
                  Channels.with(
                      given,
                      KEPT.equals(given.url()) ? null : given.url(),
                      keepsSecret ? null : requireNonNullElse(given.secret(), ""),
                      null));
          new FieldCheck()
              .require(
                  !keepsSecret || hasSecret(whole),
                  "secret",
                  "is not stored for this address; supply it with from-file or from-env")
              .throwIfAny();
          put(name, whole, changes);
        });
    removed.forEach(name -> put(name, null, changes));
    Declarable.requireAtMost(Channels.CHANNELS_MAX, documents.ids(), desired.keySet(), removed);
  }

  private void put(String name, @Nullable Channel channel, ChangeSet changes) {
    if (changes.differs(name, documents.get(name), channel)) {
      changes.add(() -> documents.change(name, channel));
    }
  }
}
