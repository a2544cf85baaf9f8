package io.relais.node.feature;

import io.relais.api.Explanation;
import io.relais.storage.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A feature that can tell operators more about a message.
public interface MessageInspector {
  /// A binary payload, converted to JSON.
  record View(String json, String format) {}

  /// Owner: one thread.
  interface Viewer {
    /// @return null if the payload cannot be decoded
    @Nullable View view(Message message);
  }

  Viewer newViewer();

  /// Explains what the feature would do with a message on this topic.
  List<Explanation.Step> explain(String topic);
}
