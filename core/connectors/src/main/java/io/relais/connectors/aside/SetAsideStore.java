package io.relais.connectors.aside;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.Destination;
import io.relais.storage.Command;
import io.relais.storage.KeptState;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.Parts;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The set-aside messages of one destination in the store. All methods but [#list] block.
///
/// Owner: any thread; this object's lock guards the lane. Limits: a query fails after
/// [#TIMEOUT_SECONDS]. A command waits as long as the store has a quorum, because it can still take
/// effect after a failure, and a second attempt would then add its messages twice.
public final class SetAsideStore {
  private static final long TIMEOUT_SECONDS = 10;

  private final Store store;
  private final Lane lane;
  private final String destination;

  public SetAsideStore(Store store, Lane lane, Destination destination) {
    this.store = store;
    this.lane = lane;
    this.destination = destination.key();
  }

  public SetAsideList list() {
    return store.setAside().get(destination);
  }

  /// Returns when the messages are safely stored.
  ///
  /// @param mountPoint the topic prefix of the tenant that they count for, or an empty string
  /// @param followed moves the reader of their stream past them in the same step, or is null
  /// @throws IOException if the caller must keep the messages, and try again later
  public void add(
      List<SetAsideMessage> messages, String mountPoint, Command.@Nullable Followed followed)
      throws IOException, InterruptedException {
    List<List<SetAsideMessage>> parts = Parts.of(messages, SetAsideMessage::bytes);
    for (int i = 0; i < parts.size(); i++) {
      List<SetAsideMessage> part = parts.get(i);
      Command.Followed progress = followed;
      if (followed != null && i < parts.size() - 1) {
        long below = part.getLast().origin().offset() + 1;
        progress = new Command.Followed(followed.stream(), followed.follower(), below, 0, 0, 0);
      }
      try {
        submit(new Command.SetAside(destination, mountPoint, part, progress));
      } catch (IOException e) {
        throw new IOException(
            "Cannot set a message aside: %s. It has failed with: %s"
                .formatted(e.getMessage(), part.getFirst().reason()),
            e);
      }
    }
  }

  /// Removes the retain flag from each message whose topic has another retained value by now.
  public List<Message> unlessOutdated(List<Message> messages)
      throws IOException, InterruptedException {
    return messages.stream().anyMatch(Message::retain)
        ? query(state -> messages.stream().map(state::unlessOutdated).toList())
        : messages;
  }

  public List<SetAsideMessage> read(long from, long below, int limit)
      throws IOException, InterruptedException {
    return query(state -> state.readSetAside(destination, from, below, limit));
  }

  void submit(Command command) throws IOException, InterruptedException {
    if (!store.hasQuorum()) {
      throw new IOException("the cluster has no quorum");
    }
    if (this.<Outcome>await(result -> lane.submit(command, result), store::hasQuorum)
        instanceof Outcome.Refused refused) {
      throw new IOException(refused.why());
    }
  }

  private <T> T query(Function<KeptState, T> query) throws IOException, InterruptedException {
    return await(result -> lane.lookNow(query, result), () -> false);
  }

  private <T> T await(Consumer<Consumer<T>> request, BooleanSupplier waitsLonger)
      throws IOException, InterruptedException {
    var response = new ArrayBlockingQueue<T>(1);
    synchronized (this) {
      request.accept(response::add);
      lane.flush();
    }
    T result;
    while ((result = response.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)) == null) {
      if (!waitsLonger.getAsBoolean()) {
        throw new IOException("the store did not respond within %d s".formatted(TIMEOUT_SECONDS));
      }
    }
    return result;
  }
}
