package io.relais.manager.group;

import java.io.IOException;

/// The user has not agreed to a plan, so it was not applied.
public final class PlanDeclinedException extends IOException {
  public PlanDeclinedException() {
    super("The plan was not applied");
  }
}
