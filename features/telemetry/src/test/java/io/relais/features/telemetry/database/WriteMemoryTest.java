package io.relais.features.telemetry.database;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WriteMemoryTest {
  private final WriteMemory memory = new WriteMemory(64 << 20, Duration.ZERO);

  @Test
  void large_writes_take_turns_and_leave_room_for_small_ones() throws Exception {
    WriteMemory.Share large = memory.reserve(20 << 20);

    assertThatThrownBy(() -> memory.reserve(1 << 20)).isInstanceOf(IOException.class);
    for (int i = 0; i < 400; i++) {
      var _ = memory.reserve(200);
    }
    large.close();
    memory.reserve(1 << 20).close();
  }
}
