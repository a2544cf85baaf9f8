package io.relais.connectors.aside;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.Destination;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Parts;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The set-aside messages of one destination in the store. All methods but [#list] block.
///
/// Owner: any thread. Limits: those of [BlockingLane].
public final class SetAsideStore {
  private final Store store;
  private final BlockingLane lane;
  private final String destination;

  public SetAsideStore(Store store, Lane lane, Destination destination) {
    this.store = store;
    this.lane = new BlockingLane(store, lane);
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
        ? lane.query(state -> messages.stream().map(state::unlessOutdated).toList())
        : messages;
  }

  public List<SetAsideMessage> read(long from, long below, int limit)
      throws IOException, InterruptedException {
    return lane.query(state -> state.readSetAside(destination, from, below, limit));
  }

  /// Moves the reader of a stream past messages that need not be set aside any more.
  public void pass(Command.Followed followed) throws IOException, InterruptedException {
    submit(followed);
  }

  void submit(Command command) throws IOException, InterruptedException {
    lane.submit(command);
  }
}
