package io.relais.node.secrets;

import java.io.IOException;

/// A passphrase does not decrypt what it was given for.
public final class WrongPassphraseException extends IOException {
  private static final long serialVersionUID = 1;

  WrongPassphraseException(String message) {
    super(message);
  }
}
