package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import io.relais.protocol.ProtocolVersion;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RuleIndexTest {
  private final Random random = new Random(1);

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String path(String... levels) {
    return IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(level -> any(levels))
        .collect(Collectors.joining("/"));
  }

  private Rule rule() {
    String filter = path("a", "b", "ann", "+", "%u", "$%u", "x%c") + any("", "", "/#");
    String username = random.nextInt(3) == 0 ? any("ann", "ben") : null;
    Action action = any(Action.ALL, Action.PUBLISH, Action.SUBSCRIBE);
    return new Rule(
        any(Effect.values()), action, filter, username, null, null, null, null, any(0, 2), null);
  }

  /// An explanation tries the rules one by one, and so serves as the model.
  @Test
  void the_first_matching_rule_decides_in_long_lists() {
    var address = InetSocketAddress.createUnresolved("device", 1);
    var client = new Client("c", "ann", ProtocolVersion.MQTT_5, address, null, "l", false);
    for (int round = 0; round < 200; round++) {
      List<Rule> list = Stream.generate(this::rule).limit(40).toList();
      var rules = new Rules(list);
      Policy policy = rules.forClient(client);
      for (int i = 0; i < 50; i++) {
        String topic = path("a", "b", "ann", "$ann", "xc");
        int qos = any(0, 1);

        assertThat(policy.mayPublish(client, topic, qos, false, _ -> {}) == Verdict.ALLOW)
            .as("%s in %s", topic, list)
            .isEqualTo(allows(list, rules.onPublish(client, topic, qos, false)));
        assertThat(policy.mayReceive(client, topic))
            .as("%s in %s", topic, list)
            .isEqualTo(allows(list, rules.onSubscribe(client, topic, 0)));
      }
    }
  }

  private static boolean allows(List<Rule> list, Rules.Decision decision) {
    return decision.index() >= 0 && list.get(decision.index()).effect() == Effect.ALLOW;
  }
}
