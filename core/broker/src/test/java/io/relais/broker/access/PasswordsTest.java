package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
  @Test
  void validating_a_hash_does_not_allocate_the_memory_that_it_specifies() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    String problem = Passwords.problemWithHash("$argon2id$v=19$m=262144,t=2,p=1$c2FsdA$aGFzaA");

    assertThat(problem).isNull();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(128 << 20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "p=0$c2FsdA$aGFzaA",
        "p=1$c2FsdA",
        "p=1$c2FsdA$",
        "p=1$c2FsdA$a!",
        "p=1$c2FsdA$aGFzaA$a"
      })
  void a_hash_needs_a_lane_a_salt_and_a_result(String end) {
    assertThat(Passwords.problemWithHash("$argon2id$v=19$m=8,t=2," + end))
        .isEqualTo("is not an Argon2id hash");
  }
}
