package io.relais.broker.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.relais.protocol.AckView;
import io.relais.protocol.PublishView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The buffers that the connections of a loop share: scratch buffers that are valid for one call,
/// and arrays that connections borrow.
///
/// Owner: the loop. Any thread may call [#borrowedBytes]. Limits: spare arrays count against a
/// node-wide budget, and are kept only while they are needed.
public final class BufferPool {
  static final int OUTPUT_BYTES = 256 * 1024;
  private static final int INPUT_BYTES = 256 * 1024;
  private static final int ARRAY_BYTES = 1024;
  private static final int ARRAY_CLASSES = 12; // size classes from 1 KiB to 2 MiB
  private static final int EXACT_SIZE_THRESHOLD = 512 * 1024;
  private static final int SPARE_BYTES_MAX = 4 << 20; // per size class

  private final byte[] input = new byte[INPUT_BYTES];
  private final ByteBuf output = Unpooled.directBuffer(OUTPUT_BYTES, OUTPUT_BYTES);
  private final PublishView publish = new PublishView();
  private final AckView ack = new AckView();
  private final List<ArrayDeque<byte[]>> spare = new ArrayList<>();
  private final AtomicLong borrowedBytes = new AtomicLong(); // only the loop writes this

  // Per size class, how many spare arrays have stayed unused since the last call of trim(). This is
  // the lowest number of spare arrays during that time.
  private final int[] unneeded = new int[ARRAY_CLASSES];
  private final SharedBudget.Share spareBudget;

  public BufferPool(SharedBudget.Share spareBudget) {
    this.spareBudget = spareBudget;
    for (int i = 0; i < ARRAY_CLASSES; i++) {
      spare.add(new ArrayDeque<>());
    }
  }

  public byte[] input() {
    return input;
  }

  /// The loop's scratch buffer for writing to sockets. All connections share it, so a caller must
  /// not rely on its contents after the write.
  ByteBuf output() {
    return output;
  }

  public PublishView publishView() {
    return publish;
  }

  public AckView ackView() {
    return ack;
  }

  /// Lends an array of at least n bytes. The caller must return it with [#giveBack].
  public byte[] borrow(int n) {
    for (int i = 0, size = ARRAY_BYTES; i < ARRAY_CLASSES; i++, size *= 2) {
      if (n <= size) {
        byte[] array = spare.get(i).poll();
        if (array == null) {
          return lent(new byte[size]);
        }
        spareBudget.charge(-size);
        unneeded[i] = Math.min(unneeded[i], spare.get(i).size());
        return lent(array);
      }
    }
    return lent(new byte[n]);
  }

  /// Lends an array for long-term use. Unlike [#borrow], this does not round a large size up to a
  /// power of two, because the array's full length counts against the client's memory limit.
  public byte[] borrowClosely(int n) {
    return n > EXACT_SIZE_THRESHOLD ? lent(new byte[n]) : borrow(n);
  }

  private byte[] lent(byte[] array) {
    borrowedBytes.setOpaque(borrowedBytes.getPlain() + array.length);
    return array;
  }

  /// Returns the total size of all borrowed arrays. May be called from any thread.
  public long borrowedBytes() {
    return borrowedBytes.getOpaque();
  }

  /// Stops counting an array as borrowed, without returning it to the pool.
  public void forget(byte[] array) {
    borrowedBytes.setOpaque(borrowedBytes.getPlain() - array.length);
  }

  public void giveBack(byte[] array) {
    forget(array);
    int i = Integer.numberOfTrailingZeros(array.length / ARRAY_BYTES);
    if (i < ARRAY_CLASSES
        && array.length == ARRAY_BYTES << i
        && spare.get(i).size() < SPARE_BYTES_MAX / array.length
        && spareBudget.tryCharge(array.length)) {
      spare.get(i).push(array);
    }
  }

  /// Frees the spare arrays that nobody has needed since the last call.
  public void trim() {
    for (int i = 0; i < ARRAY_CLASSES; i++) {
      for (; unneeded[i] > 0; unneeded[i]--) {
        spareBudget.charge(-spare.get(i).removeLast().length);
      }
      unneeded[i] = spare.get(i).size();
    }
  }

  /// Called after the event loop has ended.
  public void close() {
    output.release();
  }
}
