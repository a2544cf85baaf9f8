package io.relais.storage.table;

import org.jspecify.annotations.Nullable;

/// Thrown when the store cannot be read or written. A failed write may or may not have reached the
/// disk, so the process must not acknowledge anything afterwards.
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private enum Kind {
    OTHER,
    CORRUPTION,
    READ_ERROR
  }

  private final Kind kind;

  public StoreException(String message) {
    this(message, null, Kind.OTHER);
  }

  public StoreException(String message, Throwable cause) {
    this(message, cause, cause instanceof StoreException failure ? failure.kind : Kind.OTHER);
  }

  private StoreException(String message, @Nullable Throwable cause, Kind kind) {
    super(message, cause);
    this.kind = kind;
  }

  /// Creates an exception for stored data that is corrupt or missing, so that a restart or more
  /// disk space cannot help.
  public static StoreException damage(String message, @Nullable Throwable cause) {
    return new StoreException(message, cause, Kind.CORRUPTION);
  }

  /// Creates an exception for a read that the disk has failed; see [#isReadError].
  public static StoreException readError(String message, @Nullable Throwable cause) {
    return new StoreException(message, cause, Kind.READ_ERROR);
  }

  /// Whether stored data is corrupt, missing or unreadable.
  public boolean isDamage() {
    return kind != Kind.OTHER;
  }

  /// Whether the disk has failed a read. The cause can be a bad sector or just a short outage.
  public boolean isReadError() {
    return kind == Kind.READ_ERROR;
  }
}
