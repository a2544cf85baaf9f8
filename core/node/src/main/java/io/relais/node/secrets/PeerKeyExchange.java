package io.relais.node.secrets;

import io.relais.broker.listener.Reach;
import io.relais.cluster.Store;
import io.relais.cluster.peer.Transfers;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges encryption keys over the links between nodes, which use mutual TLS unless they are on
/// loopback. Keys are not sent through the log, because they would end up in backups and on the
/// server of an external log.
///
/// Owner: any thread that may block.
public final class PeerKeyExchange implements KeyExchange {
  private static final Logger LOG = LoggerFactory.getLogger(PeerKeyExchange.class);
  private static final String KIND = "secret keys";
  private static final int ROUNDS_AT_START = 50;
  private static final Duration ROUND_DELAY = Duration.ofMillis(100);

  private final Store store;
  private final Transfers transfers;
  private final Keyring keyring;

  private PeerKeyExchange(Store store, Transfers transfers, Keyring keyring) {
    this.store = store;
    this.transfers = transfers;
    this.keyring = keyring;
  }

  /// Starts responding to exchange requests. If this node lacks the current key, it waits a few
  /// seconds for the other nodes, which may be starting too.
  public static KeyExchange start(Store store, Keyring keyring) throws IOException {
    Transfers transfers = store.transfers();
    if (transfers == null) {
      return NONE;
    }
    var exchange = new PeerKeyExchange(store, transfers, keyring);
    transfers.offer(
        KIND,
        (unused, in, out) -> {
          exchange.receive(in);
          exchange.send(out);
        });
    CurrentKey current = CurrentKey.in(store.documents()::all);
    try {
      for (int round = 0; round < ROUNDS_AT_START && current.isMissingIn(keyring); round++) {
        Thread.sleep(round == 0 ? Duration.ZERO : ROUND_DELAY);
        if (exchange.run() == Reach.ALL) {
          break;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(
          "The node was stopped before it received the encryption key for its secrets", e);
    }
    return exchange;
  }

  @Override
  public synchronized Reach run() {
    Set<String> others = store.bus().nodes();
    long reached =
        others.stream().filter(transfers::isReachable).filter(this::exchangeWith).count();
    if (reached == others.size()) {
      return Reach.ALL;
    }
    return 2 * (reached + 1) > others.size() + 1 ? Reach.MAJORITY : Reach.MINORITY;
  }

  private boolean exchangeWith(String other) {
    try {
      return transfers.ask(
          other,
          KIND,
          (in, out) -> {
            send(out);
            receive(in);
            return true;
          });
    } catch (IOException e) {
      LOG.debug("Cannot exchange encryption keys with {}: {}", other, e.toString());
      return false;
    }
  }

  private void send(DataOutputStream out) throws IOException {
    out.writeUTF(String.join("\n", keyring.texts()));
    out.flush();
  }

  private void receive(DataInputStream in) throws IOException {
    keyring.add(in.readUTF().lines().toList());
  }
}
