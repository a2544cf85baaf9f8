package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the options that `bench` rejects before it opens a connection.
class BenchOptionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bench p2q                                   | Use one of pub, sub, p2p
          bench p2p --rate 0                          | The rate (--rate) must be from 1 to 10000000, not 0
          bench p2p --clients 0                       | The number of clients (--clients) must be from 1 to 1000000, not 0
          bench p2p --publishers 3                    | p2p uses pairs. Use --clients
          bench fan-in --clients 3                    | Use --publishers and --subscribers
          bench pub --subscribers 3                   | pub has no subscribers
          bench pub --clients 3 --publishers 3        | Use either --clients or --publishers
          bench connect --publishers 3                | connect has no publishers
          bench p2p -q 3                              | The QoS (-q) must be from 0 to 2, not 3
          bench p2p -s 23                             | The size (-s) must be from 24 to 16777216, not 23
          bench p2p -M 65536                          | The in-flight window (-M) must be from 1 to 65535
          bench p2p -p 65536                          | The port (-p) must be from 1 to 65535
          bench p2p --loops 65                        | The number of threads (--loops) must be from 1 to 64
          bench p2p --connect-rate 0                  | The connection rate (--connect-rate)
          bench p2p --duration soon                   | --duration must be a duration such as 500ms
          bench p2p --duration 0s                     | --duration must be from 100ms to 24h
          bench p2p --warm-up 25h                     | --warm-up must be from 0ms to 24h
          bench p2p --topic a/#                       | The topic prefix (-t) 'a/#' is not valid
          bench p2p -V 4                              | use -V 311 or -V 5
          bench p2p -P secret                         | needs a user name (-u)
          bench p2p --cafile no-such-file             | --cafile no-such-file: not found
          bench p2p --ws --ws-path mqtt               | must begin with /
          bench login                                 | login needs a user name (-u)
          bench offline -q 0                          | For offline, use -q 1 or -q 2
          bench fan-in --publishers 3000 --subscribers 3000 | the 2000000 pairs that bench can track
          """)
  void an_invalid_option_exits_with_2_and_says_what_is_allowed(String command, String sentence) {
    Ran result = Ran.relais(command.split(" ", -1));

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains(sentence);
  }

  @Test
  void bench_without_a_scenario_is_a_usage_error() {
    assertThat(Ran.relais("bench").code()).isEqualTo(2);
  }
}
