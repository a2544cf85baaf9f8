package io.relais.storage;

import io.relais.storage.StreamState.Position;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One stream: a stored log of the messages that match a topic filter, for a data rule or for
/// `$replay` subscriptions. The messages from one batch of commands are packed into a few records,
/// called blocks, so storing a message costs little more than copying its bytes. See [StreamState]
/// for the fields.
///
/// Owner: the applier.
public final class StoredStream {
  private static final int BLOCK_BYTES = 64 << 10;

  /// The size that a block takes in addition to its messages.
  public static final int BLOCK_OVERHEAD_BYTES = 64;

  private static final int READ_BLOCKS_MAX = 2_000;

  final long id;
  final String name;
  final boolean forReplay;
  String filter;
  long bytes;
  long countedBytes; // the value of `bytes` that the total size of all streams currently includes
  private final Batch batch;
  private long first;
  private long next;
  private long oldestMillis;

  // These maps are replaced and never changed, because other threads see them.
  private Map<String, List<String>> followersByNode;
  private Map<String, Position> followers;

  // the open block, to which new messages are appended
  private ByteWriter open = new ByteWriter(256);
  private long openMillis;
  // The key under which the open block was last stored while it was still incomplete, or null if it
  // has not been stored.
  private StreamBlock.@Nullable Key openKey;
  private long committed; // the offset of the next message when the current batch of commands began

  StoredStream(Batch batch, StreamState from) {
    this.batch = batch;
    id = from.id();
    name = from.name();
    forReplay = name.startsWith(Streams.REPLAY);
    filter = from.filter();
    first = from.first();
    next = from.next();
    bytes = from.bytes();
    oldestMillis = from.oldestMillis();
    followersByNode = from.wanted();
    followers = from.followers();
    committed = next;
  }

  StreamState state() {
    return new StreamState(
        id, name, filter, first, next, bytes, oldestMillis, followersByNode, followers);
  }

  /// Returns the stream's topic filters. The stream of a data rule can have several, stored one per
  /// line.
  List<String> filters() {
    return forReplay ? List.of(filter) : filter.lines().toList();
  }

  /// Whether a node has already requested exactly these readers for this stream, so that
  /// [#setFollowers] would change nothing.
  boolean hasFollowers(String node, List<String> names) {
    return followersByNode.getOrDefault(node, List.of()).equals(names);
  }

  boolean hasEnded() {
    return followersByNode.isEmpty();
  }

  boolean isGone() {
    return hasEnded() && first == next;
  }

  /// Sets the readers, such as sinks, that a node requests for this stream. An added reader starts
  /// at the end of the stream. A reader that replaces another starts at the offset of the slowest
  /// reader, so that a renamed sink keeps its backlog.
  ///
  /// @param names the names of the readers, or an empty list if the node does not need the stream
  void setFollowers(String node, List<String> names) {
    List<String> before = followersByNode.get(node);
    long start = before != null && names.containsAll(before) ? next : state().passed();
    followersByNode = new TreeMap<>(followersByNode);
    if (names.isEmpty()) {
      followersByNode.remove(node);
    } else {
      followersByNode.put(node, List.copyOf(names));
    }
    Map<String, Position> all = new TreeMap<>();
    var fresh = new Position(start, start, 0, 0, 0, 0);
    followersByNode.values().stream()
        .flatMap(List::stream)
        .forEach(follower -> all.put(follower, followers.getOrDefault(follower, fresh)));
    followers = all;
  }

  void add(Message message, long arrivalMillis, long nowMillis) {
    int before = open.length();
    if (before == 0) {
      openMillis = nowMillis;
      bytes += BLOCK_OVERHEAD_BYTES;
    }
    if (first == next) {
      oldestMillis = nowMillis;
    }
    StreamBlock.add(open, next++, arrivalMillis, message);
    bytes += open.length() - before;
    if (open.length() >= BLOCK_BYTES) {
      closeBlock();
    }
  }

  void onFollowed(Command.Followed c) {
    Position at = followers.get(c.follower());
    if (at != null && c.offset() > at.offset() && c.offset() <= next) {
      followers = new TreeMap<>(followers);
      followers.put(
          c.follower(),
          new Position(
              at.start(),
              c.offset(),
              at.lost(),
              at.unread() + c.unread(),
              at.written() + c.written(),
              at.rejected() + c.rejected()));
    }
  }

  /// Deletes the oldest blocks of messages, except those that the current batch of commands has
  /// added. A block is deleted if all readers of the stream have processed it, if it is too old, or
  /// if the stream is larger than `bytesMax`.
  ///
  /// @return the number of deleted blocks
  int trim(long bytesMax, long beforeMillis, int blocksMax) {
    if (first == committed) {
      return 0;
    }
    long passed = state().passed();
    int deleted = 0;
    try (Cursor cursor = blocks(first)) {
      for (; cursor.isValid(); cursor.next()) {
        var block = StreamBlock.Key.read(cursor.key());
        oldestMillis = block.atMillis();
        boolean stays =
            block.below() > passed && bytes <= bytesMax && block.atMillis() >= beforeMillis;
        if (stays || deleted == blocksMax) {
          break;
        }
        delete(block);
        deleted++;
        first = block.below();
        bytes -= block.bytes();
      }
    }
    if (first == committed && first < next) {
      oldestMillis = openMillis;
    }
    if (first > passed) {
      followers = new TreeMap<>(followers);
      followers.replaceAll(
          (unused, at) ->
              at.offset() >= first
                  ? at
                  : new Position(
                      at.start(),
                      first,
                      at.lost() + first - at.offset(),
                      at.unread(),
                      at.written(),
                      at.rejected()));
    }
    return deleted;
  }

  /// Reads a page of blocks. The first block can begin before `from`, or after it if messages were
  /// deleted.
  List<StreamBlock> read(long from, long bytesMax) {
    List<StreamBlock> found = new ArrayList<>();
    long left = bytesMax;
    try (Cursor cursor = blocks(Math.clamp(from, first, committed))) {
      while (cursor.isValid() && left > 0 && found.size() < READ_BLOCKS_MAX) {
        byte[] block = cursor.value();
        found.add(new StreamBlock(block));
        left -= block.length;
        // Advance the cursor only if the page has room, because advancing loads the next block,
        // which may be large.
        if (left > 0) {
          cursor.next();
        }
      }
    }
    return found;
  }

  private Cursor blocks(long from) {
    return batch.cursor(
        Keys.pair(batch.key, Keys.BLOCK, id, from + 1).copy(),
        Keys.pair(batch.key, Keys.BLOCK, id, committed + 1).copy());
  }

  /// Adds the stream's metadata and its newest block of messages to the pending changes. Called
  /// before each write to the key-value store. If that write happens in the middle of a batch of
  /// commands, the block stays open: such writes happen at different points on different nodes, and
  /// blocks must be identical on all nodes.
  void flush() {
    storeOpenBlock();
    Keys.number(batch.key, Keys.STREAM, id);
    if (isGone()) {
      batch.delete();
    } else {
      state().write(batch.value.clear());
      batch.put();
    }
  }

  void endBatch() {
    closeBlock();
    committed = next;
  }

  private void closeBlock() {
    storeOpenBlock();
    openKey = null;
    open = open.array().length > 4 * BLOCK_BYTES ? new ByteWriter(256) : open.clear();
  }

  private void storeOpenBlock() {
    if (open.length() == 0 || openKey != null && openKey.below() == next) {
      return;
    }
    if (openKey != null) {
      delete(openKey);
    }
    openKey =
        new StreamBlock.Key(id, next, openMillis, (long) open.length() + BLOCK_OVERHEAD_BYTES);
    openKey.write(batch.key);
    batch.put(open);
  }

  private void delete(StreamBlock.Key block) {
    block.write(batch.key);
    batch.deleteOnce();
  }
}
