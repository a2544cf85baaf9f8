package io.relais.storage.table;

/// A position in [Tables].
public interface Cursor extends AutoCloseable {
  /// Whether there is a key at this position. False after the last one.
  boolean isValid();

  byte[] key();

  byte[] value();

  void next();

  /// Moves to the first key that is equal to or greater than `key`.
  void seek(byte[] key);

  @Override
  void close();
}
