package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SupervisionTest {
  @Test
  void the_main_process_of_a_systemd_unit_is_a_service() {
    assertThat(Supervision.isService(Map.of("NOTIFY_SOCKET", "/run/notify"), 7)).isTrue();
    assertThat(Supervision.isService(Map.of("SYSTEMD_EXEC_PID", "7"), 7)).isTrue();
  }

  @Test
  void a_process_in_a_terminal_that_systemd_has_started_is_not_a_service() {
    var inherited = Map.of("SYSTEMD_EXEC_PID", "6", "INVOCATION_ID", "a1", "NOTIFY_SOCKET", "");

    assertThat(Supervision.isService(inherited, 7)).isFalse();
  }
}
