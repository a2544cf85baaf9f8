package io.relais.connectors.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.relais.broker.access.Passwords;
import io.relais.connectors.directory.HashFormat.Algorithm;
import io.relais.connectors.directory.HashFormat.SaltPosition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashFormatTest {
  @AutoClose private final Passwords passwords = new Passwords("test-", 1);

  /// These hashes were made with Python's hashlib and with libxcrypt.
  @ParameterizedTest
  @CsvSource({
    "AUTO, SUFFIX, $2a$04$abcdefghijklmnopqrstuuxgaAVrATsv2cxAkEB3ENsaS.NPyRuGO",
    "AUTO, SUFFIX, $2b$04$abcdefghijklmnopqrstuuxgaAVrATsv2cxAkEB3ENsaS.NPyRuGO",
    "AUTO, SUFFIX, $2y$04$abcdefghijklmnopqrstuuxgaAVrATsv2cxAkEB3ENsaS.NPyRuGO",
    "AUTO, SUFFIX, PBKDF2$sha256$100$MDEyMzQ1Njc4OWFi$qPiwpap7e/E7toFxlmXVU1aaqTRcB/GDZqXQbGT8wMc=",
    "AUTO, SUFFIX, PBKDF2$sha512$100$MDEyMzQ1Njc4OWFi$BqtGwOlh19lmAoIQoBpEMD+orDUGxYWaW4S3uXYxaLiqV248gHjAiknirpgQx6D5pWGLG05Hh4uOaT4pJ/k7qA==",
    "AUTO, SUFFIX, $7$101$MDEyMzQ1Njc4OWFi$RPNcpF4LM49dTC8VnfEB0jAWhtm2VJUAS7pSf/LBmEbSwo+iuBipzvjlzbJ6TTeBcQaTIp6syKfC9zch9/+dhw==",
    "AUTO, SUFFIX, PBKDF2$sha256$100$c2FsdA==$1px+kxHK3QHXd6yfHA2rf+ftsd85u4prWcwJEPw6U20=",
    "AUTO, SUFFIX, PBKDF2$sha512$100$a salt!$WTx6Z/xxS3aBChDhUmLW5v124WYsTbwFeZ1qWJsW/Ls=",
    "AUTO, SUFFIX, '$pbkdf2-sha512$i=100,l=32$c2FsdA$JogZbE5iOm0F0Vuc6D91vytR9I9pdxLT6LJ+/y7DOCY'",
    "SHA256, SUFFIX, 6d03ce679a5ccd8968a2399a47447b5a0a77880579c0934ae8215b4365339ecd",
    "SHA256, PREFIX, 73026334A31E1BF581D3AC94134D0F544BD514C3BFB683AC4F3BD18B5E0182CD",
    "SHA512, PREFIX, cee5b5fa577859ee92fbf14050a9159bfc39cd9a1afd33937885a7e0a0d7cf376a1b8e261ecd034e84e941d789b97329a2829bd1e081c38163aca8d82ee321da",
    "PBKDF2_SHA256, SUFFIX, cc75c517625347fda1ccbfda5704dfdb7537f4029060bc726dbe80a3ece8cdf2",
    "PBKDF2_SHA512, SUFFIX, 8d77fd2a928958c2f1e95cbf935ab6d0b422b54e1e0f663f8025b414684dfc2c",
    "PLAIN, SUFFIX, sécretsalt"
  })
  void only_the_right_password_matches(Algorithm algorithm, SaltPosition position, String hash) {
    var format = new HashFormat(algorithm, position, 50);

    assertThat(format.matches("sécret", hash, "salt", passwords)).isTrue();
    assertThat(format.matches("secret", hash, "salt", passwords)).isFalse();
    assertThat(format.matches("", hash, "salt", passwords)).isFalse();
    assertThat(format.matches(hash, hash, "salt", passwords)).isFalse();
    assertThat(format.matches("x".repeat(1_024), hash, "salt", passwords)).isFalse();
  }

  @Test
  void bcrypt_uses_only_the_first_72_bytes_like_other_implementations() {
    var format = new HashFormat(Algorithm.AUTO, SaltPosition.SUFFIX, 1);
    String hash = "$2b$04$abcdefghijklmnopqrstuubzadhGtS2zEF.gu0yd0opP6cVzb.e0i";

    assertThat(format.matches("x".repeat(72) + "more", hash, "", passwords)).isTrue();
    assertThat(format.matches("x".repeat(71), hash, "", passwords)).isFalse();
  }

  @Test
  void argon2id_needs_no_setting() {
    var format = new HashFormat(Algorithm.AUTO, SaltPosition.SUFFIX, 1);
    String hash = Passwords.hash("secret");

    assertThat(format.matches("secret", hash, "", passwords)).isTrue();
    assertThat(format.matches("other", hash, "", passwords)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "AUTO | secret",
        "AUTO | $2b$31$abcdefghijklmnopqrstuuabcdefghijklmnopqrstuvwxyz01234",
        "AUTO | PBKDF2$sha512$999999999$c2FsdA==$MDEyMzQ1Njc4OWFiY2RlZg==",
        "AUTO | $argon2id$v=19$m=9999999,t=2,p=1$c2FsdA$c2FsdA",
        "SHA256 | secret",
        "SHA256 | abcd",
        "PBKDF2_SHA256 | 0a"
      })
  void a_hash_that_is_damaged_or_too_costly_is_refused_and_not_quoted(
      Algorithm algorithm, String hash) {
    var format = new HashFormat(algorithm, SaltPosition.SUFFIX, 50);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> format.matches("secret", hash, "salt", passwords))
        .withMessageNotContaining(hash);
  }
}
