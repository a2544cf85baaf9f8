package io.relais.broker.access;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// PBKDF2 with HMAC-SHA512 and a result of 64 bytes (RFC 8018, RFC 2104 and FIPS 180-4).
///
/// This class replaces the JDK's implementation, which is slower for two reasons. It hashes the
/// padded password again in each iteration, which doubles the work. It also consists of a dozen
/// methods that the JIT compiler must first optimize, just when many devices log in after a
/// restart. Here, an iteration is two calls of [#compress]. To prevent timing attacks, no branch or
/// array index depends on the content of the password.
///
/// Owner: one call of [#derive].
final class Pbkdf2Sha512 {
  private static final int BLOCK_BYTES = 128;
  private static final int BLOCK_WORDS = 16;
  private static final int HASH_BYTES = 64;
  private static final int HASH_WORDS = 8;
  private static final int ROUNDS = 80;

  private static final List<Long> INITIAL_STATE =
      words(
          """
          6a09e667f3bcc908 bb67ae8584caa73b 3c6ef372fe94f82b a54ff53a5f1d36f1
          510e527fade682d1 9b05688c2b3e6c1f 1f83d9abfb41bd6b 5be0cd19137e2179
          """);
  private static final List<Long> ROUND_CONSTANTS =
      words(
          """
          428a2f98d728ae22 7137449123ef65cd b5c0fbcfec4d3b2f e9b5dba58189dbbc
          3956c25bf348b538 59f111f1b605d019 923f82a4af194f9b ab1c5ed5da6d8118
          d807aa98a3030242 12835b0145706fbe 243185be4ee4b28c 550c7dc3d5ffb4e2
          72be5d74f27b896f 80deb1fe3b1696b1 9bdc06a725c71235 c19bf174cf692694
          e49b69c19ef14ad2 efbe4786384f25e3 0fc19dc68b8cd5b5 240ca1cc77ac9c65
          2de92c6f592b0275 4a7484aa6ea6e483 5cb0a9dcbd41fbd4 76f988da831153b5
          983e5152ee66dfab a831c66d2db43210 b00327c898fb213f bf597fc7beef0ee4
          c6e00bf33da88fc2 d5a79147930aa725 06ca6351e003826f 142929670a0e6e70
          27b70a8546d22ffc 2e1b21385c26c926 4d2c6dfc5ac42aed 53380d139d95b3df
          650a73548baf63de 766a0abb3c77b2a8 81c2c92e47edaee6 92722c851482353b
          a2bfe8a14cf10364 a81a664bbc423001 c24b8b70d0f89791 c76c51a30654be30
          d192e819d6ef5218 d69906245565a910 f40e35855771202a 106aa07032bbd1b8
          19a4c116b8d2d0c8 1e376c085141ab53 2748774cdf8eeb99 34b0bcb5e19b48a8
          391c0cb3c5c95a63 4ed8aa4ae3418acb 5b9cca4f7763e373 682e6ff3d6b2b8a3
          748f82ee5defb2fc 78a5636f43172f60 84c87814a1f0ab72 8cc702081a6439ec
          90befffa23631e28 a4506cebde82bde9 bef9a3f7b2c67915 c67178f2e372532b
          ca273eceea26619c d186b8c721c0c207 eada7dd6cde0eb1e f57d4f7fee6ed178
          06f067aa72176fba 0a637dc5a2c898a6 113f9804bef90dae 1b710b35131c471b
          28db77f523047d84 32caab7b40c72493 3c9ebe0a15c9bebc 431d67c49c100d4c
          4cc5d4becb3e42b6 597f299cfc657e2a 5fcb6fab3ad6faec 6c44198c4a475817
          """);

  private final long[] initialState = new long[HASH_WORDS];
  private final long[] roundConstants = new long[ROUNDS];

  /// The SHA-512 message schedule (`W` in FIPS 180-4). Its first words hold the input block.
  /// [#compress] overwrites the first half of that block with the resulting hash, which is the
  /// input of the next call.
  private final long[] schedule = new long[ROUNDS];

  private Pbkdf2Sha512() {
    Arrays.setAll(initialState, INITIAL_STATE::get);
    Arrays.setAll(roundConstants, ROUND_CONSTANTS::get);
  }

  static byte[] derive(byte[] password, byte[] salt, int iterations) {
    return new Pbkdf2Sha512().run(password, salt, iterations);
  }

  private byte[] run(byte[] password, byte[] salt, int iterations) {
    byte[] key = password.length > BLOCK_BYTES ? bytes(hash(initialState, 0, password)) : password;
    long[] inner = stateAfterKey(key, 0x36);
    long[] outer = stateAfterKey(key, 0x5c);
    byte[] saltAndIndex = ByteBuffer.allocate(salt.length + 4).put(salt).putInt(1).array();
    long[] result = hash(outer, BLOCK_BYTES, bytes(hash(inner, BLOCK_BYTES, saltAndIndex)));
    // `schedule` now begins with `result` and its padding. That is exactly the input block of the
    // next iteration, so nothing needs to be copied.
    for (int i = 1; i < iterations; i++) {
      compress(inner);
      compress(outer);
      for (int word = 0; word < HASH_WORDS; word++) {
        result[word] ^= schedule[word];
      }
    }
    return bytes(result);
  }

  private long[] stateAfterKey(byte[] key, int pad) {
    ByteBuffer block = ByteBuffer.wrap(Arrays.copyOf(key, BLOCK_BYTES));
    for (int word = 0; word < BLOCK_WORDS; word++) {
      schedule[word] = block.getLong() ^ 0x0101_0101_0101_0101L * pad;
    }
    compress(initialState);
    return Arrays.copyOf(schedule, HASH_WORDS);
  }

  /// Finishes a hash. `state` is the hash state after the first `hashedBytes` bytes, and `rest` is
  /// the remaining input.
  private long[] hash(long[] state, int hashedBytes, byte[] rest) {
    // The padding is a 1 bit, zeros, and the message length in bits as a 16-byte number.
    ByteBuffer padded =
        ByteBuffer.allocate(Math.ceilDiv(rest.length + 17, BLOCK_BYTES) * BLOCK_BYTES);
    padded.put(rest).put((byte) 0x80);
    padded.putLong(padded.capacity() - Long.BYTES, (hashedBytes + (long) rest.length) * Byte.SIZE);
    long[] hash = state;
    for (LongBuffer blocks = padded.clear().asLongBuffer(); blocks.hasRemaining(); ) {
      blocks.get(schedule, 0, BLOCK_WORDS);
      compress(hash);
      hash = Arrays.copyOf(schedule, HASH_WORDS);
    }
    return hash;
  }

  /// The compression function of SHA-512, with the variable names of FIPS 180-4, section 6.4.2. It
  /// reads the input block from the start of `schedule`, and overwrites the first half of that
  /// block with the resulting hash state.
  private void compress(long[] state) {
    long[] w = schedule;
    for (int t = BLOCK_WORDS; t < ROUNDS; t++) {
      long x = w[t - 15];
      long y = w[t - 2];
      long sigma0 = (x >>> 1 | x << 63) ^ (x >>> 8 | x << 56) ^ (x >>> 7);
      long sigma1 = (y >>> 19 | y << 45) ^ (y >>> 61 | y << 3) ^ (y >>> 6);
      w[t] = w[t - 16] + sigma0 + w[t - 7] + sigma1;
    }
    long a = state[0];
    long b = state[1];
    long c = state[2];
    long d = state[3];
    long e = state[4];
    long f = state[5];
    long g = state[6];
    long h = state[7];
    for (int t = 0; t < ROUNDS; t++) {
      long sum0 = (a >>> 28 | a << 36) ^ (a >>> 34 | a << 30) ^ (a >>> 39 | a << 25);
      long sum1 = (e >>> 14 | e << 50) ^ (e >>> 18 | e << 46) ^ (e >>> 41 | e << 23);
      long t1 = h + sum1 + ((e & f) ^ (~e & g)) + roundConstants[t] + w[t];
      long t2 = sum0 + ((a & b) ^ (a & c) ^ (b & c));
      h = g;
      g = f;
      f = e;
      e = d + t1;
      d = c;
      c = b;
      b = a;
      a = t1 + t2;
    }
    w[0] = state[0] + a;
    w[1] = state[1] + b;
    w[2] = state[2] + c;
    w[3] = state[3] + d;
    w[4] = state[4] + e;
    w[5] = state[5] + f;
    w[6] = state[6] + g;
    w[7] = state[7] + h;
  }

  private static byte[] bytes(long[] hash) {
    ByteBuffer bytes = ByteBuffer.allocate(HASH_BYTES);
    bytes.asLongBuffer().put(hash);
    return bytes.array();
  }

  private static List<Long> words(String hex) {
    return Stream.of(hex.split("\\s")).map(HexFormat::fromHexDigitsToLong).toList();
  }
}
