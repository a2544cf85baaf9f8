package io.relais.manager.group;

import java.io.IOException;

/// Another manager is working on the group.
public final class GroupBusyException extends IOException {
  private static final long serialVersionUID = 1;

  GroupBusyException(String message) {
    super(message);
  }
}
