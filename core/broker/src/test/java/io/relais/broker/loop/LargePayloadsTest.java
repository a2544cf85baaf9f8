package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class LargePayloadsTest {
  private static final int BYTES = LargePayloads.BYTES_MIN;

  private final LargePayloads payloads = new LargePayloads();
  private final SharedBudget.Share budget = new SharedBudget(1 << 20).newShare();

  /// Returns a payload that ends with its own CRC, so that all these payloads have the same CRC.
  private static byte[] payload(int number) {
    ByteBuffer payload = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(number);
    return payload.putInt(BYTES - 4, (int) checksum(payload.array(), BYTES - 4)).array();
  }

  private static long checksum(byte[] bytes, int length) {
    var crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }

  @Test
  void equal_payloads_share_one_array_that_counts_until_its_last_holder_releases_it() {
    byte[] held = payloads.hold(payload(1), false, budget);

    assertThat(payloads.hold(payload(1), true, budget)).isSameAs(held);
    assertThat(payloads.isBeingSent(payload(1))).isTrue();
    assertThat(payloads.sendingBytes()).isEqualTo(BYTES);

    payloads.release(held, true, budget);
    assertThat(payloads.sendingBytes()).isZero();
    assertThat(budget.usedBytes()).isEqualTo(BYTES);

    payloads.release(held, false, budget);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void different_payloads_with_the_same_checksum_stay_apart() {
    assertThat(checksum(payload(1), BYTES)).isEqualTo(checksum(payload(2), BYTES));

    byte[] first = payloads.hold(payload(1), true, budget);
    assertThat(payloads.isBeingSent(payload(2))).isFalse();
    byte[] second = payloads.hold(payload(2), true, budget);

    assertThat(second).isEqualTo(payload(2));
    assertThat(budget.usedBytes()).isEqualTo(2 * BYTES);

    payloads.release(second, true, budget);
    assertThat(payloads.isBeingSent(payload(1))).isTrue();
    payloads.release(first, true, budget);
    assertThat(budget.usedBytes()).isZero();
  }
}
