package io.relais.node.feature;

import io.relais.api.Explanation;
import io.relais.storage.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A feature that can tell operators more about a message.
public interface MessageInspector {
  /// A binary payload as JSON.
  record View(String json, String format) {}

  /// Owner: one thread.
  interface Viewer {
    /// @return null if it cannot read the payload
    @Nullable View view(Message message);
  }

  Viewer newViewer();

  /// What the feature would do with a message on this topic.
  List<Explanation.Step> explain(String topic);
}
