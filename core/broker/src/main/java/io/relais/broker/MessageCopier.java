package io.relais.broker;

import io.relais.storage.Command;
import io.relais.storage.Message;

/// A feature that stores a copy of the messages of some topics. The copy reaches the store before
/// later messages of the same publisher, and nobody waits for it. The broker finds copiers with
/// `ServiceLoader`, and calls them on its loops, so they must not wait.
public interface MessageCopier {
  /// Asked once for each route, not for each message.
  boolean wants(String topic);

  /// @param mayRetain whether the publisher could have retained the original
  Message copy(Message original, boolean mayRetain);

  /// Stores and publishes the copy.
  Command command(Message original, Message copy);
}
