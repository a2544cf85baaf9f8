package io.relais.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.Cursor;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SpaceReclaimerTest {
  private static final long MIB = 1 << 20;

  private final class Files implements Tables {
    @Override
    public OptionalLong settledBytes() {
      return isRewriting ? OptionalLong.empty() : OptionalLong.of(fileBytes);
    }

    @Override
    public void reclaim() {
      isRewriting = true;
      rewrites++;
    }

    @Override
    public boolean isDurable() {
      return true;
    }

    @Override
    public long usableBytes() {
      return Long.MAX_VALUE;
    }

    @Override
    public byte[] get(byte[] key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Cursor cursor(byte[] from, byte[] below) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(Writes writes, boolean sync) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void checkpoint(Path into) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private long fileBytes = 740 * MIB;
  private long liveBytes = 8 * MIB;
  private boolean isRewriting;
  private int rewrites;
  private long nowMillis;
  private final SpaceReclaimer reclaimer = new SpaceReclaimer(new Files(), () -> liveBytes);

  private void check(int times) {
    for (int i = 0; i < times; i++) {
      nowMillis += SpaceReclaimer.CHECK_INTERVAL_MILLIS;
      reclaimer.poll(nowMillis);
    }
  }

  private void endRewriteWith(long mebibytes) {
    isRewriting = false;
    fileBytes = mebibytes * MIB;
  }

  @Test
  void files_that_stay_far_larger_than_their_live_data_are_rewritten_once() {
    check(1);
    assertThat(rewrites).isZero();

    check(10);
    endRewriteWith(8);
    check(10);

    assertThat(rewrites).isOne();
  }

  @Test
  void files_of_mostly_live_data_are_left_alone() {
    liveBytes = 340 * MIB;

    check(10);

    assertThat(rewrites).isZero();
  }

  @Test
  void a_low_estimate_of_live_data_does_not_cause_repeated_rewrites_on_an_idle_node() {
    check(2);
    endRewriteWith(700);

    check(1_000);

    assertThat(rewrites).isOne();
  }

  @Test
  void data_that_is_deleted_during_a_rewrite_is_freed_by_the_next() {
    liveBytes = 300 * MIB;
    check(2);
    liveBytes = 0;
    check(2);
    endRewriteWith(300);

    check(2);

    assertThat(rewrites).isEqualTo(2);
  }
}
