package io.relais.features.alarms;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One message for a channel, which can combine several alarm notifications.
///
/// @param text one notification per line. The text makes sense without the title, because not all
///   services show titles
/// @param recipient the only address to send an e-mail to, if the other recipients already have it;
///   null to send to all
record Notification(String title, Priority priority, String text, @Nullable String recipient) {
  enum Priority {
    /// For a notification that an alarm has ended.
    LOW,
    /// For a non-critical alarm about Relais itself.
    NORMAL,
    HIGH
  }

  /// A mail server's response when it has accepted a message for only some of the addresses.
  ///
  /// @param later the addresses that failed temporarily and can be retried
  record Partial(String reason, List<String> refused, List<String> later) {}
}
