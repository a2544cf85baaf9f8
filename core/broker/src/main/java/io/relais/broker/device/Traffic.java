package io.relais.broker.device;

/// Measures how much a client has published in the current five-second period and in the previous
/// period. No timer is needed, because the first message of a period starts that period.
///
/// Owner: the client's loop. Other threads may read the rates as an estimate, which can be stale.
public final class Traffic {
  private static final int PERIOD_MILLIS = 5_000;

  /// The maximum number of samples per period, so that a flooding client leaves samples for other
  /// clients.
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

  /// Whether the latest message may be sampled.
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

  /// Lets [#takeRefusal] return true again in this period.
  public void allowRefusal() {
    refused = false;
  }

  /// Returns true only for the first call in each period.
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
