package io.relais.manager.group;

import io.relais.formats.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/// The first 16 hex digits of a SHA-256 hash, which identify packages, releases and machines.
public final class ShortHash {
  private ShortHash() {}

  public static String of(String text) throws IOException {
    return of(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  public static String of(InputStream in) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return HexFormat.of().formatHex(digest.digest(), 0, 8);
  }
}
