package io.relais.manager.group;

import java.io.IOException;

/// Another `relais manager` process is working on the same managed broker.
public final class GroupBusyException extends IOException {
  private static final long serialVersionUID = 1;

  GroupBusyException(String message) {
    super(message);
  }
}
