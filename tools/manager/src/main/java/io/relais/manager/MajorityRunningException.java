package io.relais.manager;

import java.io.IOException;

/// A recovery was refused because the cluster works, so repeating it would not help.
public final class MajorityRunningException extends IOException {
  MajorityRunningException() {
    super(
        "A majority of the instances is running, so there is nothing to recover. To replace a lost host, run `relais manager remove INSTANCE --force` and `relais manager add`");
  }
}
