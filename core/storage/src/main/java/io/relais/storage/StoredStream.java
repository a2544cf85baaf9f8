package io.relais.storage;

import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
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
  final String prefix;
  final boolean forReplay;
  String filter;
  long bytes;
  // what the two totals of [Streams] currently include for this stream
  long countedBytes;
  long countedLimitedBytes;
  @Nullable MountUsage tenant; // the tenant whose usage includes `countedBytes`
  private final Batch batch;
  private long first;
  private long next;
  private long oldestMillis;
  private OffsetRanges gaps;
  private final StreamFollowers followers;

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
    prefix = Streams.prefixOf(name);
    forReplay = name.startsWith(Streams.REPLAY);
    filter = from.filter();
    first = from.first();
    next = from.next();
    bytes = from.bytes();
    oldestMillis = from.oldestMillis();
    gaps = from.gaps();
    followers = new StreamFollowers(from);
    committed = next;
  }

  StreamState state() {
    return new StreamState(
        id,
        name,
        filter,
        first,
        next,
        bytes,
        oldestMillis,
        followers.byNode,
        followers.positions,
        followers.skipped,
        gaps);
  }

  /// Returns the topic filters that the stream currently records. The stream of a data rule can
  /// have several, stored one per line.
  List<String> filters() {
    if (!isRecording()) {
      return List.of();
    }
    return forReplay ? List.of(filter) : filter.lines().toList();
  }

  /// Whether a node has already requested exactly these readers for this stream, so that
  /// [#setFollowers] would change nothing.
  boolean hasFollowers(String node, List<String> names) {
    return followers.byNode.getOrDefault(node, List.of()).equals(names);
  }

  /// Whether the stream belongs to a feature other than data rules. Like a queue, it takes only QoS
  /// 1 and 2 messages, and each of them once, however many of its filters match.
  boolean isOfFeature() {
    return !forReplay && !prefix.isEmpty();
  }

  boolean isRecording() {
    return !followers.byNode.isEmpty();
  }

  boolean hasEnded() {
    return followers.positions.isEmpty();
  }

  /// Whether the limits of the trim commands apply. They do not apply to the streams of other
  /// features, nor to a paused replay stream, whose limit may have left the configuration with it.
  boolean isLimited() {
    return forReplay ? isRecording() : prefix.isEmpty();
  }

  boolean isGone() {
    return hasEnded() && first == next;
  }

  /// See [StreamFollowers#set].
  ///
  /// @param names the names of the readers, or an empty list if the node does not need the stream
  void setFollowers(String node, List<String> names, boolean pauses) {
    followers.set(node, names, next, pauses);
    if (!followers.skipped.isEmpty()) {
      closeBlock(); // so that the skipped messages can be deleted without the earlier ones
    }
  }

  /// See [State#rewindHistoriesIn].
  ///
  /// @return whether the offset of a history has changed
  boolean rewindHistories() {
    return followers.rewindTogether(
        followers.positions.keySet().stream()
            .filter(follower -> follower.startsWith(Streams.HISTORY_OF))
            .collect(Collectors.toSet()));
  }

  void discard(String follower) {
    followers.discard(follower, next);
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
    followers.onFollowed(c, next);
  }

  void onWritten(Command.Written written) {
    followers.onWritten(written);
  }

  /// Deletes blocks of messages, except those that the current batch of commands has added. A block
  /// is deleted if no reader of the stream needs it, if it is too old, or if the stream is larger
  /// than `bytesMax`.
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
        if (block.below() <= first) {
          continue; // it was in a gap, and this batch has already deleted it
        }
        oldestMillis = block.atMillis();
        boolean stays =
            block.below() > passed && bytes <= bytesMax && block.atMillis() >= beforeMillis;
        if (stays || deleted == blocksMax) {
          break;
        }
        delete(block);
        deleted++;
        first = gaps.firstOutside(block.below());
        bytes -= block.bytes();
      }
    }
    gaps = gaps.within(first, next);
    if (first == committed && first < next) {
      oldestMillis = openMillis;
    }
    if (first > passed) {
      followers.onDeletedBelow(first, next);
    }
    return followers.skipped.isEmpty() ? deleted : deleted + deleteSkipped(blocksMax - deleted);
  }

  /// Deletes the blocks that lie behind the messages of a paused reader, and that no other reader
  /// needs. Each such range begins where a reader was paused, which is the start of a block.
  private int deleteSkipped(int blocksMax) {
    int deleted = 0;
    long from = followers.firstUnneeded(followers.firstNeeded(first));
    while (from < committed && deleted < blocksMax) {
      long below = followers.firstNeeded(from);
      deleted += deleteBetween(gaps.firstOutside(from), below, blocksMax - deleted);
      from = followers.firstUnneeded(below);
    }
    return deleted;
  }

  private int deleteBetween(long from, long below, int blocksMax) {
    if (from >= Math.min(below, committed)) {
      return 0;
    }
    int deleted = 0;
    try (Cursor cursor = blocks(from)) {
      for (; cursor.isValid() && deleted < blocksMax; cursor.next()) {
        var block = StreamBlock.Key.read(cursor.key());
        if (block.below() > below) {
          break;
        }
        if (!gaps.contains(block.below() - 1)) { // unless this batch has already deleted it
          delete(block);
          deleted++;
          bytes -= block.bytes();
          gaps = gaps.plus(from, block.below());
        }
      }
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
