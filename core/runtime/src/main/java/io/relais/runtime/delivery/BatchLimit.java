package io.relais.runtime.delivery;

/// The largest number of items per attempt. It shrinks when an attempt gets no response, because
/// the batch may have needed more than the timeout, and doubles when the server takes a full batch.
///
/// An attempt that is too large costs a whole timeout, and can cause duplicates. So each time that
/// a larger batch fails again, the limit waits longer before it grows to that size.
///
/// Owner: the owner of the [DeliveryMachine].
final class BatchLimit {
  private static final int SHRINK_FACTOR = 4;
  private static final int DELAY_FACTOR = 4;
  private static final int DELAY_MAX = 256;

  private long items = Integer.MAX_VALUE;
  private long failedItems = Long.MAX_VALUE; // the size of the last attempt that got no response
  private int delay = 1; // how many full batches must be taken before `failedItems` is tried again
  private int fullBatches; // taken since the limit has changed
  private boolean hasGrown; // since the last failure

  long items() {
    return items;
  }

  void onNoAnswer(long sent) {
    if (hasGrown) {
      delay = Math.min(DELAY_MAX, DELAY_FACTOR * delay);
    }
    hasGrown = false;
    fullBatches = 0;
    failedItems = sent;
    items = Math.clamp(sent / SHRINK_FACTOR, 1, items);
  }

  void onAnswer(long sent) {
    if (sent >= failedItems) {
      failedItems = Long.MAX_VALUE;
      delay = 1;
    }
    if (sent >= items && (++fullBatches >= delay || 2 * items < failedItems)) {
      items = Math.min(Integer.MAX_VALUE, 2 * items);
      fullBatches = 0;
      hasGrown = true;
    }
  }
}
