package io.relais.broker;

import io.relais.broker.tenant.LocalName;
import io.relais.storage.Command;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// A feature that stores a copy of the messages on certain topics. The copy reaches the store
/// before later messages from the same publisher, and nothing waits for the copy to be stored. The
/// broker finds copiers with `ServiceLoader` and calls them on its loops, so they must not block.
public interface MessageCopier {
  /// Whether messages on this topic are copied. Called once per route, not per message. A cached
  /// route outlives changes to the tenants, so the result must not depend on the tenants.
  boolean wants(String topic);

  /// @param topic the topic of the original, split at the mount point of its tenant
  /// @param mayRetain whether the publisher would have been allowed to retain the original
  /// @return the copy, or null if this message is not copied
  @Nullable Message copy(Message original, LocalName topic, boolean mayRetain);

  /// Returns the command that stores and publishes the copy.
  Command command(Message original, Message copy);
}
