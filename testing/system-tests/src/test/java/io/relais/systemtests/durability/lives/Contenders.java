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

/// Clients that all want to subscribe to one `$exclusive/...`: one of them has it, or it is free.
///
/// Owner: the thread that runs the lives.
final class Contenders {
  private static final String FILTER = "$exclusive/e";
  private static final int COUNT = 3;

  /// What becomes of a session when its connection ends.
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

  /// One of these has it, unless it is free.
  private final Set<Contender> holders = new LinkedHashSet<>();

  private boolean mayBeFree = true;

  Contenders(Node node, History history) {
    for (int i = 1; i <= COUNT; i++) {
      contenders.add(new Contender(new Line("e" + i, ProtocolVersion.MQTT_5, node, history)));
    }
  }

  /// Does something.
  void step(Random random) {
    Contender one = contenders.get(random.nextInt(COUNT));
    int choice = random.nextInt(8);
    if (choice < 2 || !one.line.isOpen()) {
      boolean lasting = random.nextBoolean();
      connect(one, random.nextInt(4) > (lasting ? 1 : 0), lasting);
    } else if (choice == 2) {
      one.line.leave(Leaving.values()[random.nextInt(3)]);
      if (one.session != Lasting.STAYS) {
        mayLose(one);
      }
    } else if (choice == 3) {
      unsubscribe(one);
    } else {
      subscribe(one);
    }
  }

  /// The broker was killed and is there again, without the sessions that ended by that.
  void onRestart() {
    for (Contender one : contenders) {
      switch (one.session) {
        case GOES -> lost(one);
        case UNSURE -> mayLose(one);
        case STAYS -> {}
      }
    }
  }

  private void lost(Contender one) {
    mayBeFree |= holders.remove(one);
  }

  private void mayLose(Contender one) {
    mayBeFree |= holders.contains(one);
  }

  private void connect(Contender one, boolean clean, boolean lasting) {
    var how = new Connecting(one.line.version, one.line.id).sessionExpiry(lasting ? 600 : 0);
    if (!clean) {
      how.resuming();
    }
    Packet.Connack connack = one.line.connect(how);
    if (connack == null) {
      one.session = Lasting.UNSURE;
      mayLose(one);
      return;
    }
    one.session = lasting ? Lasting.STAYS : Lasting.GOES;
    if (!connack.sessionPresent()) {
      lost(one);
    }
  }

  private void subscribe(Contender one) {
    Packet answer =
        one.line.ask(
            new Packet.Subscribe(1, Properties.NONE, List.of(MqttSocket.subscription(FILTER, 1))));
    boolean mayHave = mayBeFree || holders.contains(one);
    if (!(answer instanceof Packet.Suback suback)) {
      if (mayHave) {
        holders.add(one);
      }
      return;
    }
    boolean isGranted = suback.reasons().equals(List.of(ReasonCode.granted(1)));
    boolean othersMayHave = holders.stream().anyMatch(other -> other != one);
    if (isGranted ? !mayHave : !othersMayHave) {
      one.line.violation(
          "%s is answered with %s; it is held by %s%s"
              .formatted(FILTER, suback.reasons(), holders, mayBeFree ? " or nobody" : ""));
    }
    if (isGranted) {
      holders.clear();
      holders.add(one);
    } else {
      holders.remove(one);
    }
    // The broker may notice only now that a connection has ended.
    mayBeFree =
        holders.stream()
            .anyMatch(holder -> holder.session != Lasting.STAYS && !holder.line.isOpen());
  }

  private void unsubscribe(Contender one) {
    Packet answer = one.line.ask(new Packet.Unsubscribe(2, Properties.NONE, List.of(FILTER)));
    if (answer instanceof Packet.Unsuback) {
      lost(one);
    } else {
      mayLose(one);
    }
  }

  void cut() {
    for (Contender one : contenders) {
      one.line.leave(Leaving.CUT);
    }
  }
}
