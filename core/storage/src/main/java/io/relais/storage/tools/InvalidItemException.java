package io.relais.storage.tools;

/// Thrown when a [StoredItem] is invalid, or is not allowed at this point of an import. The message
/// is a sentence that says what is expected.
public final class InvalidItemException extends Exception {
  private static final long serialVersionUID = 1;

  public InvalidItemException(String message) {
    super(message);
  }
}
