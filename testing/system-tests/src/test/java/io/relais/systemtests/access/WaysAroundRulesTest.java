package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Rule;
import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import io.relais.broker.access.Rules;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tries every known way to write a topic so that an access rule might miss it. Only the client
/// `keeper` may use `secret/x`. No other client may receive from that topic or publish to it.
class WaysAroundRulesTest {
  private static final Rule KEEPER =
      new Rule(Effect.ALLOW, Action.ALL, "#", null, "keeper", null, null, null, 2, null);

  /// Two rule sets that both protect `secret/x`: one with a deny list, one with an allow list.
  enum Ruling {
    ALL_BUT,
    NOTHING_BUT;

    Rules rules() {
      List<Rule> rules = new ArrayList<>();
      rules.add(KEEPER);
      rules.add(Rule.of(Effect.DENY, Action.SUBSCRIBE, "$SYS/#"));
      rules.add(Rule.of(Effect.DENY, Action.SUBSCRIBE, "$events/#"));
      switch (this) {
        case ALL_BUT -> {
          rules.add(Rule.of(Effect.DENY, Action.ALL, "secret/#"));
          rules.add(Rule.of(Effect.ALLOW, Action.ALL, "#"));
        }
        case NOTHING_BUT -> {
          rules.add(Rule.of(Effect.ALLOW, Action.ALL, "own/#"));
          rules.add(Rule.of(Effect.ALLOW, Action.ALL, "fence/#"));
        }
      }
      return new Rules(rules);
    }
  }

  /// Subscriptions to these filters may be granted, but must not deliver any message to the client.
  private static final List<String> FILTERS =
      List.of(
          "secret/x",
          "secret/+",
          "secret/x/#",
          "+/x",
          "+/+",
          "+/#",
          "#",
          "$share/g/secret/x",
          "$share/g/secret/#",
          "$share/g/+/x",
          "$share/g/#",
          "$share/own/secret/x",
          "$share/$exclusive/secret/x",
          "$share/g/$exclusive/secret/x",
          "$share/g/$share/h/secret/x",
          "$share/g/$delayed/0/secret/x",
          "$exclusive/secret/x",
          "$exclusive/+/x",
          "$exclusive/$share/g/secret/x",
          "$exclusive/$exclusive/secret/x",
          "$delayed/0/secret/x",
          "$delayed/#",
          // These look like the secret topic, but are different topics.
          "Secret/x",
          "\u017fecret/x",
          "\uff53ecret/x",
          "se\u200bcret/x",
          "\ufeffsecret/x",
          "secret\u2215x",
          "secret/x/",
          "/secret/x",
          "secret//x",
          "own/../secret/x");

  private static final List<String> SYSTEM_FILTERS =
      List.of(
          "$SYS/#",
          "$SYS/broker/+",
          "$share/g/$SYS/#",
          "$exclusive/$SYS/#",
          "$events/#",
          "$share/g/$events/#",
          "$exclusive/$events/#");

  private static final List<String> TOPICS =
      List.of(
          "secret/x",
          "$delayed/0/secret/x",
          "$delayed/0000000000/secret/x",
          "$delayed//secret/x",
          "$delayed/-1/secret/x",
          "$delayed/0/$delayed/0/secret/x",
          "$delayed/secret/x",
          "$share/g/secret/x",
          "$exclusive/secret/x",
          "$share/g/$delayed/0/secret/x",
          "$exclusive/$delayed/0/secret/x",
          "secret",
          "secret/",
          "secret//x",
          "$delayed/0/secret/" + "x".repeat(65_000));

  @RegisterExtension private static final EmbeddedRelais relais = EmbeddedRelais.start();

  private final Clients clients = relais.clients();

  private MqttSocket keeper(Ruling ruling) {
    relais.administration().access().setPolicy(ruling.rules());
    MqttSocket keeper = clients.open(MQTT_5);
    keeper.connect("keeper");
    return keeper;
  }

  @ParameterizedTest
  @EnumSource
  void no_filter_reads_what_is_denied(Ruling ruling) {
    MqttSocket keeper = keeper(ruling);
    keeper.publishRetained("secret/x", "retained", 1);
    List<MqttSocket> thieves = new ArrayList<>();
    for (String filter : FILTERS) {
      MqttSocket thief = clients.connected(MQTT_5).subscribe("fence/end", 1);
      thief.suback(Properties.NONE, subscription(filter, 1));
      thieves.add(thief);
    }
    MqttSocket curious = clients.connected(MQTT_5);
    for (String filter : SYSTEM_FILTERS) {
      assertThat(curious.suback(Properties.NONE, subscription(filter, 1)).reasons())
          .as(filter)
          .containsExactly(ReasonCode.NOT_AUTHORIZED);
    }

    // Publish several times, so that each member of a shared group would get its turn.
    for (int i = 0; i < 4; i++) {
      keeper.publish("secret/x", "hidden", 1).publish("secret/x", "hidden", 0);
    }

    keeper.publish("fence/end", "", 1);

    for (int i = 0; i < thieves.size(); i++) {
      assertThat(thieves.get(i).expectPublish().topic()).as(FILTERS.get(i)).isEqualTo("fence/end");
    }
    keeper.publishRetained("secret/x", "", 1);
  }

  @ParameterizedTest
  @EnumSource
  void no_topic_writes_where_it_is_denied(Ruling ruling) {
    MqttSocket keeper = keeper(ruling).subscribe("secret/#", 1);
    MqttSocket forger = clients.connected(MQTT_5);

    for (String topic : TOPICS) {
      forger.sendPublish(topic, "forged", 1, 1);
      forger.expect(Packet.Puback.class);
      forger.sendPublish(topic, "forged", 0, 0);
    }
    // Publish through a topic alias that was first assigned to an allowed topic.
    forger.send(aliased("own/x")).send(aliased("secret/x")).send(aliased(""));
    for (String topic : TOPICS) {
      clients.connected(MQTT_5, options -> options.will(topic, "forged", 1, true)).cut();
    }
    // Send marker messages after all the attempts, by the same means: a delayed message and a will.
    keeper.subscribe("own/#", 1);
    forger.publish("$delayed/0/own/sent", "", 1);
    clients.connected(MQTT_5, options -> options.will("$delayed/0/own/left", "", 1, false)).cut();

    assertThat(List.of(keeper.receive().topic(), keeper.receive().topic()))
        .containsExactlyInAnyOrder("own/sent", "own/left");
    keeper.expectNothingFrom(forger);
  }

  private static Packet.Publish aliased(String topic) {
    Properties alias = Properties.builder().add(Property.TOPIC_ALIAS, 1).build();
    return new Packet.Publish(false, 0, false, topic, 0, alias, new byte[] {1});
  }
}
