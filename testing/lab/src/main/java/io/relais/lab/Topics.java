package io.relais.lab;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.SplittableRandom;

/// The topics of the lab and their messages. Each topic has one publisher and one QoS, and its
/// messages are numbered from 1.
public final class Topics {
  /// The prefix of the topics `PUBLISHER/q1` and `PUBLISHER/q2`. All subscribers must receive their
  /// messages in order.
  public static final String DATA = "lab/data/";

  /// The prefix of the retained topics `q1` and `q2`.
  public static final String RETAINED = "lab/retained/";

  /// A topic that gets only one retained message, so that no later message can hide the loss of
  /// that message.
  static final String KEPT = RETAINED + "kept";

  /// The topic of all wills. Each will has its own number, and every subscriber must receive each
  /// will once, in any order.
  public static final String WILLS = "lab/wills/q2";

  /// The topic prefix for [Pair], a publisher and a subscriber that test message order. They use a
  /// new topic each time they connect.
  static final String PAIRS = "lab/pairs/";

  /// The topic on which the `LARGE_MESSAGE` fault publishes. It has no subscribers.
  static final String LARGE = "lab/large";

  private static final int LARGE_BYTES = 20_000;

  private Topics() {}

  public static int qos(String topic) {
    return topic.endsWith("/q2") ? 2 : 1;
  }

  /// Returns a message's payload: its number, followed by bytes that are derived from the number.
  /// One message in fifty is large.
  static byte[] payload(String topic, int number) {
    var random = new SplittableRandom(((long) topic.hashCode() << 32) + number);
    byte[] payload = new byte[random.nextInt(50) == 0 ? LARGE_BYTES : random.nextInt(20, 200)];
    random.nextBytes(payload);
    byte[] head = (number + " ").getBytes(US_ASCII);
    System.arraycopy(head, 0, payload, 0, head.length);
    return payload;
  }

  /// Returns the number of a message, after verifying its payload.
  ///
  /// @throws GarbledException if any byte is wrong
  static int number(String topic, byte[] payload) throws GarbledException {
    int number = 0;
    for (int i = 0; i < Math.min(payload.length, 9) && payload[i] != ' '; i++) {
      number = number * 10 + payload[i] - '0';
    }
    if (!Arrays.equals(payload, payload(topic, number))) {
      throw new GarbledException(
          "a damaged message of %d bytes on %s".formatted(payload.length, topic));
    }
    return number;
  }
}
