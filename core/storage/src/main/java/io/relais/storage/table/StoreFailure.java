package io.relais.storage.table;

import org.jspecify.annotations.Nullable;

/// The store cannot be read or written. What was to be written may be there or not; the process
/// must acknowledge nothing any more.
public final class StoreFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isDamage;

  public StoreFailure(String message) {
    this(message, null, false);
  }

  public StoreFailure(String message, Throwable cause) {
    this(message, cause, cause instanceof StoreFailure failure && failure.isDamage);
  }

  private StoreFailure(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  /// See [#isDamage].
  public static StoreFailure damage(String message, @Nullable Throwable cause) {
    return new StoreFailure(message, cause, true);
  }

  /// Whether stored data is corrupt or missing, so that a restart or more disk space cannot help.
  public boolean isDamage() {
    return isDamage;
  }
}
