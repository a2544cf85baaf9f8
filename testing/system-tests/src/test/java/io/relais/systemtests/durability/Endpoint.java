package io.relais.systemtests.durability;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketText;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.Wire;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client connection that may end at any moment, even in the middle of a packet. Unlike
/// [io.relais.testkit.MqttSocket], it does not treat that as an error. Callers wait for the
/// responses to CONNECT, SUBSCRIBE, UNSUBSCRIBE and PINGREQ, and all other packets go to a handler.
///
/// Owner: any thread may send; a virtual thread reads and calls the handler. Limits: waits up to
/// one minute for a response, because the machine may be busy.
public final class Endpoint {
  private static final long RESPONSE_SECONDS = 60;

  /// A sentinel packet that signals the end of the connection.
  private static final Packet END = new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE);

  private final String name;
  private final History history;
  private final ProtocolVersion version;
  private final @Nullable Link link;
  private final Consumer<Packet> handler;
  private final BlockingQueue<Packet> responses = new LinkedBlockingQueue<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean open;
  private volatile long endedNanos = System.nanoTime();

  /// @param handler receives the packets that are not responses; always called by the same thread
  public Endpoint(
      String name,
      History history,
      InetSocketAddress to,
      ProtocolVersion version,
      Consumer<Packet> handler) {
    this.name = name;
    this.history = history;
    this.version = version;
    this.handler = handler;
    Link dialled = null;
    try {
      dialled = Link.tcp(to);
    } catch (IOException e) {
      history.note(name + " cannot connect: " + e.getMessage());
    }
    link = dialled;
    open = dialled != null;
    if (dialled != null) {
      Link from = dialled;
      Thread.ofVirtual().name("reader of " + name).start(() -> read(from));
    }
  }

  public boolean isOpen() {
    return open;
  }

  private void read(Link from) {
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(from.in()))) {
      while (true) {
        Packet packet = Wire.read(in.readUnsignedByte(), in, version);
        history.note(name + "< " + PacketText.of(packet, version));
        switch (packet) {
          case Packet.Connack _, Packet.Suback _, Packet.Unsuback _, Packet.Pingresp _ ->
              responses.add(packet);
          default -> handler.accept(packet);
        }
      }
    } catch (EOFException e) {
      history.note(name + "< END");
    } catch (IOException e) {
      history.note(name + "< END " + e.getMessage());
    } catch (RuntimeException | AssertionError e) {
      history.violation(name + ": " + e);
    } finally {
      if (open) { // if the test closed the connection itself, `endedNanos` is already set
        open = false;
        endedNanos = System.nanoTime();
      }
      responses.add(END);
      // Wake the threads that are waiting for acks.
      handler.accept(END);
      ended.countDown();
    }
  }

  /// Waits until either side has ended the connection, and returns when that happened.
  public long endedNanos() {
    awaitEnd();
    return endedNanos;
  }

  /// Waits until all received packets have been handled and the reader has seen the end of the
  /// connection.
  public void awaitEnd() {
    try {
      if (link != null && !ended.await(RESPONSE_SECONDS, TimeUnit.SECONDS)) {
        history.violation(name + ": the connection did not end");
        cut();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether the packet is the end-of-connection sentinel, which is the last packet that the
  /// handler receives.
  public static boolean isEnd(Packet packet) {
    return packet == END;
  }

  /// @return whether the packet was written, which does not mean that it arrived
  public synchronized boolean send(Packet packet) {
    Link to = link;
    if (!open || to == null) {
      return false;
    }
    history.note(name + "> " + PacketText.of(packet, version));
    try {
      to.out().write(Wire.encode(packet, version));
      to.out().flush();
      return true;
    } catch (IOException e) {
      history.note(name + "> failed: " + e.getMessage());
      return false;
    }
  }

  /// Sends a request and waits for the response.
  ///
  /// @return the response, or null if the connection ended first
  public @Nullable Packet request(Packet packet) {
    if (!send(packet)) {
      return null;
    }
    try {
      Packet response = responses.poll(RESPONSE_SECONDS, TimeUnit.SECONDS);
      if (response == null) {
        history.failure(
            "%s: no answer to %s within %d s"
                .formatted(name, PacketText.of(packet, version), RESPONSE_SECONDS));
        cut();
        return null;
      }
      if (response == END) {
        responses.add(END);
        return null;
      }
      return response;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  /// @return the CONNACK, or null if the connection ended before it was accepted
  public Packet.@Nullable Connack connect(Connecting options) {
    Packet response = request(options.packet());
    if (response instanceof Packet.Connack connack) {
      if (connack.reason() == ReasonCode.SUCCESS) {
        return connack;
      }
      history.failure(name + ": CONNECT is refused, " + connack.reason());
    }
    return null;
  }

  /// Resets the connection, as a network failure would.
  public void cut() {
    end(true);
  }

  public void close() {
    end(false);
  }

  /// Sends DISCONNECT to end the connection cleanly.
  ///
  /// @return whether the server then closed the connection within a minute
  public boolean disconnect() {
    send(new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE));
    try {
      for (int i = 0; i < 16; i++) {
        Packet response = responses.poll(RESPONSE_SECONDS, TimeUnit.SECONDS);
        if (response == null) {
          break;
        }
        if (response == END) {
          responses.add(END);
          close();
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close();
    return false;
  }

  private void end(boolean reset) {
    if (open) {
      // record the time before the broker can see the close and start its delay timers
      endedNanos = System.nanoTime();
      open = false;
    }
    Link to = link;
    if (to == null) {
      return;
    }
    try {
      if (reset) {
        to.cut().close();
      } else {
        to.close().close();
      }
    } catch (IOException e) {
      history.note(name + " does not close: " + e.getMessage());
    }
  }
}
