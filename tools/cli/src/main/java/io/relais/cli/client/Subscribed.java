package io.relais.cli.client;

import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A server's response to a SUBSCRIBE.
///
/// @param codes the reason code for each filter
/// @param hint text to append to the error message if a filter is refused. It is empty or starts
///   with a space
record Subscribed(List<String> filters, List<Code> codes, String hint) {
  /// @param number the granted QoS, or from 128 upward, the reason why the filter was refused
  record Code(int number, String name) {
    boolean isRefusal() {
      return number >= 128;
    }
  }

  Subscribed {
    if (codes.size() != filters.size()) {
      throw MqttClientException.general(
          "The server responded to %d filters with %d codes."
              .formatted(filters.size(), codes.size()));
    }
  }

  /// @return a warning if the server has refused some filters, or null if it has granted all
  /// @throws MqttClientException if the server has refused all filters
  @Nullable String check() {
    var refused = new StringJoiner("; to ", "The server refused the subscription to ", "." + hint);
    for (int i = 0; i < codes.size(); i++) {
      Code code = codes.get(i);
      if (code.isRefusal()) {
        refused.add(
            "'%s': %s%s"
                .formatted(
                    filters.get(i), Explanation.words(code.name), Explanation.hex(code.number)));
      }
    }
    if (codes.stream().allMatch(Code::isRefusal)) {
      throw MqttClientException.general(refused.toString());
    }
    return codes.stream().anyMatch(Code::isRefusal) ? refused.toString() : null;
  }
}
