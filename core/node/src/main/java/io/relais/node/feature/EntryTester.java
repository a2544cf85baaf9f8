package io.relais.node.feature;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A feature that can test configuration entries before they are saved.
public interface EntryTester {
  /// @param entry the settings record of the entry
  /// @return a description of what works, or null if this feature does not handle the entry
  /// @throws IOException with a description of what does not work
  @Nullable String test(Object entry) throws IOException, InterruptedException;
}
