package io.relais.manager;

import java.io.IOException;

/// Repeating the command unchanged would not help. The message says what to run instead.
public final class WrongCommandException extends IOException {
  WrongCommandException(String message) {
    super(message);
  }

  WrongCommandException(String message, IOException cause) {
    super(message, cause);
  }
}
