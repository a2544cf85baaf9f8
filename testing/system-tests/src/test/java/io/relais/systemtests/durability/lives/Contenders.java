package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.durability.History;
import io.relais.systemtests.durability.lives.Line.Leaving;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// Clients that compete for one `$exclusive/...` subscription. At any time, either one of them
/// holds the subscription or it is free.
///
/// Owner: the thread that runs [Lives].
final class Contenders {
  private static final String FILTER = "$exclusive/e";
  private static final int COUNT = 3;

  /// What happens to a session when its connection ends.
  private enum Lasting {
    STAYS,
    GOES,
    UNSURE
  }

  private static final class Contender {
    private final Line line;
    private Lasting session = Lasting.GOES;

    private Contender(Line line) {
      this.line = line;
    }

    @Override
    public String toString() {
      return line.id;
    }
  }

  private final List<Contender> contenders = new ArrayList<>();

  /// The clients that might hold the subscription, as far as the test knows. Exactly one of them
  /// holds it, unless the subscription is free.
  private final Set<Contender> holders = new LinkedHashSet<>();

  private boolean mayBeFree = true;

  Contenders(Node node, History history) {
    for (int i = 1; i <= COUNT; i++) {
      contenders.add(new Contender(new Line("e" + i, ProtocolVersion.MQTT_5, node, history)));
    }
  }

  /// Performs one random action.
  void step(Random random) {
    Contender contender = contenders.get(random.nextInt(COUNT));
    int choice = random.nextInt(8);
    if (choice < 2 || !contender.line.isOpen()) {
      boolean lasting = random.nextBoolean();
      connect(contender, random.nextInt(4) > (lasting ? 1 : 0), lasting);
    } else if (choice == 2) {
      contender.line.leave(Leaving.values()[random.nextInt(3)]);
      if (contender.session != Lasting.STAYS) {
        mayLose(contender);
      }
    } else if (choice == 3) {
      unsubscribe(contender);
    } else {
      subscribe(contender);
    }
  }

  /// Updates the model after a broker restart, which has ended the sessions that do not outlive
  /// their connections.
  void onRestart() {
    for (Contender contender : contenders) {
      switch (contender.session) {
        case GOES -> lost(contender);
        case UNSURE -> mayLose(contender);
        case STAYS -> {}
      }
    }
  }

  private void lost(Contender contender) {
    mayBeFree |= holders.remove(contender);
  }

  private void mayLose(Contender contender) {
    mayBeFree |= holders.contains(contender);
  }

  private void connect(Contender contender, boolean clean, boolean lasting) {
    var options =
        new Connecting(contender.line.version, contender.line.id).sessionExpiry(lasting ? 600 : 0);
    if (!clean) {
      options.resuming();
    }
    Packet.Connack connack = contender.line.connect(options);
    if (connack == null) {
      contender.session = Lasting.UNSURE;
      mayLose(contender);
      return;
    }
    contender.session = lasting ? Lasting.STAYS : Lasting.GOES;
    if (!connack.sessionPresent()) {
      lost(contender);
    }
  }

  private void subscribe(Contender contender) {
    Packet response =
        contender.line.request(
            new Packet.Subscribe(1, Properties.NONE, List.of(MqttSocket.subscription(FILTER, 1))));
    boolean mayHave = mayBeFree || holders.contains(contender);
    if (!(response instanceof Packet.Suback suback)) {
      if (mayHave) {
        holders.add(contender);
      }
      return;
    }
    boolean isGranted = suback.reasons().equals(List.of(ReasonCode.granted(1)));
    boolean othersMayHave = holders.stream().anyMatch(other -> other != contender);
    if (isGranted ? !mayHave : !othersMayHave) {
      contender.line.violation(
          "%s is answered with %s; it is held by %s%s"
              .formatted(FILTER, suback.reasons(), holders, mayBeFree ? " or nobody" : ""));
    }
    if (isGranted) {
      holders.clear();
      holders.add(contender);
    } else {
      holders.remove(contender);
    }
    // A client that holds the exclusive subscription may have disconnected without the broker
    // noticing yet. If its session ends with its connection, the subscription can still become
    // free.
    mayBeFree =
        holders.stream()
            .anyMatch(holder -> holder.session != Lasting.STAYS && !holder.line.isOpen());
  }

  private void unsubscribe(Contender contender) {
    Packet response =
        contender.line.request(new Packet.Unsubscribe(2, Properties.NONE, List.of(FILTER)));
    if (response instanceof Packet.Unsuback) {
      lost(contender);
    } else {
      mayLose(contender);
    }
  }

  void cut() {
    for (Contender contender : contenders) {
      contender.line.leave(Leaving.CUT);
    }
  }
}
