package io.relais.manager;

/// The user has asked for something that cannot be. Nothing was changed.
public final class WrongInput extends RuntimeException {
  private static final long serialVersionUID = 1;

  public WrongInput(String message) {
    super(message);
  }
}
