package io.relais.storage.table;

import org.jspecify.annotations.Nullable;

/// The store cannot be read or written. What was to be written may be there or not; the process
/// must acknowledge nothing any more.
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

  /// Stored data is corrupt or missing, so a restart or more disk space cannot help.
  public static StoreException damage(String message, @Nullable Throwable cause) {
    return new StoreException(message, cause, Kind.CORRUPTION);
  }

  /// See [#isReadError].
  public static StoreException readError(String message, @Nullable Throwable cause) {
    return new StoreException(message, cause, Kind.READ_ERROR);
  }

  /// Whether stored data is corrupt, missing or unreadable.
  public boolean isDamage() {
    return kind != Kind.OTHER;
  }

  /// Whether the disk has failed a read. The cause can be a bad sector, but also a short outage.
  public boolean isReadError() {
    return kind == Kind.READ_ERROR;
  }
}
