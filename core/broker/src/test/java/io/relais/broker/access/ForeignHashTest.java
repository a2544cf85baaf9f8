package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ForeignHashTest {
  /// Computed with the PBKDF2 of OpenSSL, which mosquitto uses.
  private static final Map<String, String> HASHES =
      Map.of(
          "",
          "$7$101$MDEyMzQ1Njc4OWFi$kzDXCXdMu3h7h0NtE+I+qTtTcGAUlFRHwpQWMPRqszBH4cPoNtY8ftOLFMIoAPXoISgI7lHqw9Fpgdh2lyuFlw==",
          "pässwörd 😀",
          "$7$101$MDEyMzQ1Njc4OWFi$WSAXU5oEWRF78uTOfDdHGZLUgK5D4PokusNbchaZBCQ4tkz4kUWc1S3vDcJBvo/+scgLGgnBJe6TLNqKKSPHMA==",
          "x".repeat(200),
          "$7$101$MDEyMzQ1Njc4OWFi$zOsMTG1S4Iv0238XI7FnIDYOJnHSGd6BjPYKr5WunUPzpfgB+lWfOSXqkhxX5ugPhb5smwZ92l5/4+yn2RVl6g==");

  @Test
  void empty_long_and_non_ascii_passwords_match_the_hashes_of_openssl() {
    HASHES.forEach(
        (password, hash) -> {
          assertThat(ForeignHash.parse(hash).matches(password)).as(password).isTrue();
          assertThat(ForeignHash.parse(hash).matches(password + "x")).as(password).isFalse();
        });
  }
}
