package io.relais.broker.device;

/// Measures how much a client has published in the current five-second period and in the previous
/// period. No timer is needed, because each message checks whether a new period has begun.
///
/// Owner: the client's loop. Other threads may read the rates as an estimate, which can be stale.
public final class Traffic {
  private static final int PERIOD_MILLIS = 5_000;

  /// The maximum number of a client's messages that [DeviceMemory] samples per period, so that a
  /// flooding client cannot use up the sampling limit that all clients of a loop share.
  private static final int SAMPLES_PER_PERIOD = 50;

  private long endsMillis;
  private long bytes;
  private long skippedMillis;
  private int messages;
  private int messagesBefore;
  private float bytesBefore;
  private boolean refused;

  public void onMessage(long nowMillis, int payloadBytes) {
    if (nowMillis >= endsMillis) {
      beginPeriod(nowMillis);
    }
    messages++;
    bytes += payloadBytes;
  }

  private void beginPeriod(long nowMillis) {
    boolean follows = nowMillis < endsMillis + PERIOD_MILLIS;
    messagesBefore = follows ? messages : 0;
    bytesBefore = follows ? (float) bytes : 0;
    endsMillis = (follows ? endsMillis : nowMillis) + PERIOD_MILLIS;
    messages = 0;
    bytes = 0;
    refused = false;
  }

  /// Whether the client's latest message is within its sampling limit for this period, and so may
  /// be recorded in the [DeviceMemory].
  public boolean isSample() {
    return messages <= SAMPLES_PER_PERIOD;
  }

  public boolean isQuiet() {
    return messagesBefore + messages <= SAMPLES_PER_PERIOD / 2;
  }

  /// Records that a message was not sampled.
  public void onSkipped(long nowMillis) {
    skippedMillis = nowMillis;
  }

  public long skippedMillis() {
    return skippedMillis;
  }

  /// Lets one more refused message be recorded in this period, by making [#takeRefusal] return true
  /// again.
  public void allowRefusal() {
    refused = false;
  }

  /// Whether to record a refused message in the [DeviceMemory]. Returns true only for the first
  /// call in each period, so that refusals are sampled.
  public boolean takeRefusal() {
    boolean isFirst = !refused;
    refused = true;
    return isFirst;
  }

  public double messagesPerSecond(long nowMillis) {
    return rate(messagesBefore, messages, nowMillis);
  }

  public double bytesPerSecond(long nowMillis) {
    return rate(bytesBefore, (double) bytes, nowMillis);
  }

  /// Returns the average rate per second over the last five to ten seconds.
  private double rate(double before, double current, long nowMillis) {
    long ageMillis = Math.max(0, nowMillis - endsMillis + PERIOD_MILLIS);
    if (ageMillis < PERIOD_MILLIS) {
      return (before + current) * 1_000 / (double) (PERIOD_MILLIS + ageMillis);
    }
    return ageMillis < 2 * PERIOD_MILLIS ? current * 1_000 / (double) ageMillis : 0;
  }
}
