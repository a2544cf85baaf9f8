package io.relais.broker.tenant;

import io.relais.storage.Command;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// A feature that stores a copy of the messages on certain topics. The copy reaches the store
/// before later messages from the same publisher, and nothing waits for the copy to be stored. The
/// broker finds copiers with `ServiceLoader` and calls them on its loops, so they must not block.
public interface MessageCopier {
  /// Whether messages on this topic are copied. The broker caches the result along with the topic's
  /// subscribers, so this is not called for each message. That cache is not cleared when the tenant
  /// settings change, so the result must not depend on those settings.
  boolean wants(String topic);

  /// @param topic the topic of the original message, split into its tenant and the topic that the
  ///   tenant's clients see
  /// @param mayRetain whether the publisher would have been allowed to retain the original
  /// @return the copy, or null if this message is not copied
  @Nullable Message copy(Message original, LocalName topic, boolean mayRetain);

  /// Returns the command that stores and publishes the copy.
  Command command(Message original, Message copy);
}
