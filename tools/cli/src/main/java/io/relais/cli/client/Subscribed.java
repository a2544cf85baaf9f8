package io.relais.cli.client;

import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// What a server has answered to a SUBSCRIBE.
///
/// @param codes one for each filter
/// @param hint what else is known about a refusal: sentences after a space, or nothing
record Subscribed(List<String> filters, List<Code> codes, String hint) {
  /// @param number the granted QoS or, from 128, why the filter was refused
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

  /// @return a warning if the server has refused some filters; null: it has granted all
  /// @throws MqttClientException if it has refused all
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
