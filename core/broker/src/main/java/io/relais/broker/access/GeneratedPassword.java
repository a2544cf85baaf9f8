package io.relais.broker.access;

import java.security.SecureRandom;
import java.util.regex.Pattern;

/// A password with 130 random bits. It cannot be guessed, so a single SHA-512 is enough to protect
/// it. To suit small devices, it has only 29 characters and needs no quoting.
///
/// Owner: immutable.
public record GeneratedPassword(String password, String hash) {
  private static final String PREFIX = "relais_";
  private static final String ALPHABET =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  private static final int CHARACTERS = 22;
  private static final Pattern FORM =
      Pattern.compile(PREFIX + "[" + ALPHABET + "]{" + CHARACTERS + "}");
  private static final SecureRandom RANDOM = new SecureRandom();

  public static GeneratedPassword next() {
    var password = new StringBuilder(PREFIX);
    RANDOM.ints(CHARACTERS, 0, ALPHABET.length()).forEach(i -> password.append(ALPHABET.charAt(i)));
    String text = password.toString();
    return new GeneratedPassword(text, ForeignHash.of(text, 0).text());
  }

  static boolean looksGenerated(String password) {
    return FORM.matcher(password).matches();
  }

  @Override
  public String toString() {
    return "GeneratedPassword"; // keeps the password out of logs
  }
}
