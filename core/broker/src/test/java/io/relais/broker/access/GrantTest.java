package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrantTest {
  private static final long UNIX = 1_800_000_000_000L;

  /// The store's clock ("log time") continues steadily when the wall clock is adjusted, so the two
  /// can differ, for example on a machine whose clock started in 1970 or was a day ahead.
  @ParameterizedTest
  @ValueSource(longs = {0, UNIX - 86_400_000, UNIX, UNIX + 86_400_000})
  void a_connection_lasts_as_long_as_its_token_whatever_log_time_is(long log) {
    assertThat(new Grant(UNIX + 5_000, null).endsAtLogMillis(log, UNIX)).isEqualTo(log + 5_000);
    assertThat(new Grant(UNIX - 1, null).endsAtLogMillis(log, UNIX)).isEqualTo(log);
  }

  @Test
  void a_grant_without_expiry_never_expires_in_log_time() {
    assertThat(Grant.NONE.endsAtLogMillis(UNIX + 86_400_000, UNIX)).isEqualTo(Long.MAX_VALUE);
    assertThat(Grant.NONE.endsAtLogMillis(0, UNIX)).isEqualTo(Long.MAX_VALUE);
  }
}
