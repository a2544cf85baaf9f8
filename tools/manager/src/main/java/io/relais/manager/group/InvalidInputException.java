package io.relais.manager.group;

/// The user's input is invalid. Nothing was changed.
public final class InvalidInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public InvalidInputException(String message) {
    super(message);
  }
}
