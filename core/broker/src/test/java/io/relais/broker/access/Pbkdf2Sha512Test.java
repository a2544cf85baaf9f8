package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.util.Random;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class Pbkdf2Sha512Test {
  private final Random random = new Random(1);

  @Test
  void every_length_up_to_three_blocks_gives_the_result_of_the_jdk()
      throws GeneralSecurityException {
    for (int length = 0; length <= 3 * 128; length++) {
      assertSameAsJdk(password(length), 12, 1 + length % 3);
      assertSameAsJdk(password(8), length + 1, 1 + length % 3);
    }
  }

  @Test
  void many_iterations_and_unicode_give_the_result_of_the_jdk() throws GeneralSecurityException {
    assertSameAsJdk("pässwörd \0 😀".repeat(20), 64, 1_000);
    assertSameAsJdk("unpaired \uD83D", 12, 101);
  }

  private String password(int length) {
    return random.ints(length, 0, 128).mapToObj(Character::toString).collect(joining());
  }

  private void assertSameAsJdk(String password, int saltBytes, int iterations)
      throws GeneralSecurityException {
    byte[] salt = new byte[saltBytes];
    random.nextBytes(salt);
    byte[] expected =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
            .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, 512))
            .getEncoded();

    assertThat(Pbkdf2Sha512.derive(password.getBytes(UTF_8), salt, iterations))
        .as("%d characters, %d bytes of salt", password.length(), saltBytes)
        .isEqualTo(expected);
  }
}
