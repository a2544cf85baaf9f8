package io.relais.broker.device;

/// How much a client has published in the current period of five seconds, and in the one before. It
/// needs no timer: the first message of a period begins it.
///
/// Owner: the client's loop. Other threads may read the rates as an estimate, which can be stale.
public final class Traffic {
  private static final int PERIOD_MILLIS = 5_000;

  /// So that a flooding client leaves samples for the others.
  private static final int SAMPLES_OF_PERIOD = 50;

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

  /// Whether the last message may be remembered.
  public boolean isSample() {
    return messages <= SAMPLES_OF_PERIOD;
  }

  public boolean isQuiet() {
    return messagesBefore + messages <= SAMPLES_OF_PERIOD / 2;
  }

  /// A message is not remembered.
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

  /// @return true once in each period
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

  /// The average of the last five to ten seconds.
  private double rate(double before, double current, long nowMillis) {
    long ageMillis = Math.max(0, nowMillis - endsMillis + PERIOD_MILLIS);
    if (ageMillis < PERIOD_MILLIS) {
      return (before + current) * 1_000 / (double) (PERIOD_MILLIS + ageMillis);
    }
    return ageMillis < 2 * PERIOD_MILLIS ? current * 1_000 / (double) ageMillis : 0;
  }
}
