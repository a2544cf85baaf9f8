package io.relais.lab;

import java.util.BitSet;
import java.util.StringJoiner;

/// Writes a set of numbers as text like `1-500,502-502`.
final class Ranges {
  private Ranges() {}

  static String format(BitSet numbers) {
    var text = new StringJoiner(",");
    for (int from = numbers.nextSetBit(0); from >= 0; ) {
      int below = numbers.nextClearBit(from);
      text.add(from + "-" + (below - 1));
      from = numbers.nextSetBit(below);
    }
    return text.toString();
  }

  static BitSet parse(String text) {
    var numbers = new BitSet();
    for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      String[] ends = range.split("-", 2);
      numbers.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
    }
    return numbers;
  }
}
