package io.relais.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.protocol.PacketType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The simulated devices of [Training], which creates the JVM's startup cache. Their packets are
/// constants, so that the cache does not record the encoder's code paths for packets that only
/// clients send.
///
/// There are enough devices for the JVM's quick compiler (C1) to compile the CONNECT path, but too
/// few for the optimizing compiler (C2). The cache records that this path needed only C1. A node
/// that uses the cache therefore compiles the path early, and without the slow profiling counters
/// that only C2 needs.
final class TrainingFleet {
  /// The user `u` with the password `p`.
  static final String PASSWORD_FILE =
      "u:$7$2$dHJhaW5pbmdzYWx0$"
          + "P95mKp2rRSDoGt6lb9EeScsuCG6pqy2aawo46Q4EgyHKNj2nV12Abd7XQTTj+s6waBb4Bc51EyMwXCeOPGLeTQ==";

  private static final int DEVICES = 800;
  private static final int MESSAGES = 500;
  private static final int AT_ONCE = 10;

  /// A packet in hexadecimal for each protocol version, in which NAME stands for the device's
  /// four-character name.
  ///
  /// @param response the expected response, or null if the node closes the connection
  private record Step(String v3, String v5, @Nullable PacketType response) {}

  private static final List<Step> STEPS =
      List.of(
          new Step( // CONNECT with a persistent session, a will and a password
              "101c 00044d515454 04 cc 0000 0004NAME 000177 000178 000175 000170",
              "1023 00044d515454 05 cc 0000 051100000e10 0004NAME 00 000177 000178 000175 000170",
              PacketType.CONNACK),
          new Step(
              "8209 0001 0004NAME 01", "820a 0001 00 0004NAME 01", PacketType.SUBACK), // SUBSCRIBE
          new Step("e000", "e000", null)); // DISCONNECT

  private static final Step PUBLISH =
      new Step("3206 000174 0002 78", "3207 000174 0002 00 78", PacketType.PUBACK);

  private static final Step TO_FIRST_DEVICE =
      new Step("3209 000430303030 0002 78", "320a 000430303030 0002 00 78", PacketType.PUBACK);

  private TrainingFleet() {}

  static void visit(int port) throws IOException {
    visit(port, 0, List.of(STEPS.getFirst(), PUBLISH, STEPS.getLast()));
    for (int first = 0; first < DEVICES; first += AT_ONCE) {
      visit(port, first, STEPS);
    }
  }

  /// Sends QoS 1 messages, one at a time, to a persistent session on another node. [#visit] must
  /// have created the session.
  static void exchange(int fromPort, int toPort) throws IOException {
    try (var publisher = new TrainingClient(fromPort);
        var subscriber = new TrainingClient(toPort)) {
      runStep(STEPS.getFirst(), publisher, 1);
      runStep(STEPS.getFirst(), subscriber, 0);
      for (int i = 0; i < MESSAGES; i++) {
        runStep(TO_FIRST_DEVICE, publisher, 1);
        subscriber.receive(1);
      }
      runStep(STEPS.getLast(), subscriber, 0);
    }
  }

  private static void runStep(Step step, TrainingClient client, int device) throws IOException {
    client.send(packet(step, device));
    readResponse(step, client);
  }

  private static void visit(int port, int first, List<Step> steps) throws IOException {
    List<TrainingClient> clients = new ArrayList<>();
    try {
      while (clients.size() < AT_ONCE) {
        clients.add(new TrainingClient(port));
      }
      for (Step step : steps) {
        for (int i = 0; i < AT_ONCE; i++) {
          clients.get(i).send(packet(step, first + i));
        }
        for (TrainingClient client : clients) {
          readResponse(step, client);
        }
      }
    } finally {
      for (TrainingClient client : clients) {
        client.close();
      }
    }
  }

  private static byte[] packet(Step step, int device) {
    HexFormat hex = HexFormat.of();
    String name = hex.formatHex(hex.toHexDigits((short) device).getBytes(US_ASCII));
    String text = device % 2 == 0 ? step.v3 : step.v5;
    return hex.parseHex(text.replace("NAME", name).replace(" ", ""));
  }

  private static void readResponse(Step step, TrainingClient client) throws IOException {
    if (step.response == null) {
      client.expectClosed();
    } else {
      client.expect(step.response);
    }
  }
}
