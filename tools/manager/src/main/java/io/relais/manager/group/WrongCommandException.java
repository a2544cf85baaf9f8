package io.relais.manager.group;

import java.io.IOException;

/// Repeating the command unchanged would not help. The message says what to run instead.
public final class WrongCommandException extends IOException {
  public WrongCommandException(String message) {
    super(message);
  }

  public WrongCommandException(String message, IOException cause) {
    super(message, cause);
  }
}
