package io.relais.broker;

import io.relais.broker.tenant.LocalName;
import io.relais.storage.Command;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// A feature that stores a copy of the messages of some topics. The copy reaches the store before
/// later messages of the same publisher, and nobody waits for it. The broker finds copiers with
/// `ServiceLoader`, and calls them on its loops, so they must not wait.
public interface MessageCopier {
  /// Asked once for each route, not for each message. A route outlives changes of the tenants, so
  /// the answer must not depend on them.
  boolean wants(String topic);

  /// @param topic the topic of the original, split at the mount point of its tenant
  /// @param mayRetain whether the publisher could have retained the original
  /// @return null if this message gets no copy
  @Nullable Message copy(Message original, LocalName topic, boolean mayRetain);

  /// Stores and publishes the copy.
  Command command(Message original, Message copy);
}
