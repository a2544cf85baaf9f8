package io.relais.node.feature;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A feature that tries entries of the configuration before they are saved.
public interface EntryTester {
  /// @param entry the record of its keys
  /// @return what works; null: others decide
  /// @throws IOException with what does not work
  @Nullable String test(Object entry) throws IOException, InterruptedException;
}
