package io.relais.manager.group;

/// The user has asked for something that cannot be. Nothing was changed.
public final class InvalidInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public InvalidInputException(String message) {
    super(message);
  }
}
