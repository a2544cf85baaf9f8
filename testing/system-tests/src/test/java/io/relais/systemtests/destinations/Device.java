package io.relais.systemtests.destinations;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// The publishers of the test. Servers refuse a device by its name, except that Kafka can refuse
/// only by size.
enum Device {
  /// Every server accepts its messages.
  GOOD(1_000),
  /// Every server refuses its messages until [Server#acceptFixable].
  FIXABLE(4_000),
  /// Every server always refuses its messages.
  BROKEN(5_000);

  private static final Pattern NUMBER = Pattern.compile("reading-(\\d+)");

  final int payloadBytes;

  Device(int payloadBytes) {
    this.payloadBytes = payloadBytes;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  String topic() {
    return "plant/" + id();
  }

  String payload(int number) {
    String start = "{\"label\":\"reading-%d\",\"padding\":\"".formatted(number);
    return start + "x".repeat(payloadBytes - start.length() - 2) + "\"}";
  }

  /// Finds the numbers of the messages in any format that contains their labels.
  static List<Integer> numbersIn(String text) {
    return NUMBER.matcher(text).results().map(match -> Integer.valueOf(match.group(1))).toList();
  }
}
