package io.relais.storage;

/// Why a session did not get a message. Each reason has a counter that is named after its label.
public enum DropReason {
  QUEUE_FULL("queue-full"),
  STORE_FULL("store-full"),
  DISK_FULL("disk-full"),
  EXPIRED("expired"),
  TOO_LARGE("too-large"),
  SLOW_CONSUMER("slow-consumer"),
  NOT_AUTHORIZED("not-authorized"),
  NO_MEMBER("no-member"),
  NODE_BEHIND("node-behind"),
  NOT_RECORDED("not-recorded"),
  SESSION_ENDED("session-ended"),
  WILL_OUTDATED("will-outdated"),
  TENANT_FULL("tenant-full"),
  NO_ROOM("no-room");

  private final String label;

  DropReason(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }
}
