package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.relais.formats.tls.Identity;
import io.relais.formats.tls.TlsFile;
import io.relais.protocol.FuzzTarget;
import io.relais.runtime.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// Each input is parsed as a certificate file and as a key file. If it begins with `=LABEL=`, the
/// rest is wrapped in a PEM block with that label, so that the fuzzer mutates the DER rather than
/// its Base64 encoding.
class PemFuzzTest implements FuzzTarget {
  private static final Path FILE = Path.of("fuzz.pem");

  private final CertificateAuthority ca = new CertificateAuthority("fuzz");
  private final List<CertificateAuthority.Issued> issued =
      List.of(ca.issue("a", "EC"), ca.issue("b", "RSA"), ca.issue("c", "Ed25519"));

  @Override
  public List<byte[]> seeds() throws Exception {
    List<String> seeds = new ArrayList<>();
    for (CertificateAuthority.Issued credential : issued) {
      String certificate = CertificateAuthority.pem(credential.certificate());
      String key = CertificateAuthority.pem(credential.pair().getPrivate());
      String oldKey = PemTest.traditionalPem(credential.pair().getPrivate());
      seeds.addAll(
          List.of(certificate + key, unwrapPem(certificate), unwrapPem(key), unwrapPem(oldKey)));
      seeds.add(unwrapPem(certificate).split("=", 3)[2]); // the raw DER bytes, without a PEM block
      seeds.add(unwrapPem(key).split("=", 3)[2]);
      seeds.add("a comment\r\n" + oldKey + certificate);
    }
    seeds.add("=ENCRYPTED PRIVATE KEY=a");
    seeds.add("=CERTIFICATE=0\u0084\u007F\u00FF\u00FF\u00FF");
    seeds.add("<<10000*-----BEGIN A----->>");
    seeds.add("-----BEGIN <<50000*A>>-----<<50000*A>>-----END <<50000*A>>");
    return FuzzTarget.texts(seeds.toArray(String[]::new));
  }

  private static String unwrapPem(String block) {
    String[] parts = block.split("-----", -1);
    byte[] der = Base64.getMimeDecoder().decode(parts[2]);
    return "=" + parts[1].substring("BEGIN ".length()) + "=" + new String(der, ISO_8859_1);
  }

  @Override
  public void parse(byte[] input) throws IOException {
    var file = new TlsFile(FILE, wrapInPem(input));
    read(() -> Identity.of(file, file, null));
    read(
        () ->
            Identity.of(
                file,
                new TlsFile(FILE, wrapInPem("=RSA PRIVATE KEY=a".getBytes(ISO_8859_1))),
                null));
    for (CertificateAuthority.Issued credential : issued) {
      var certificate =
          new TlsFile(
              FILE, CertificateAuthority.pem(credential.certificate()).getBytes(ISO_8859_1));
      read(() -> Identity.of(certificate, file, null));
    }
  }

  private static byte[] wrapInPem(byte[] input) {
    String[] parts = new String(input, ISO_8859_1).split("=", 3);
    if (parts.length < 3 || !parts[0].isEmpty()) {
      return input;
    }
    String base64 = Base64.getMimeEncoder().encodeToString(parts[2].getBytes(ISO_8859_1));
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(parts[1], base64, parts[1])
        .getBytes(ISO_8859_1);
  }

  private interface Reading {
    void run() throws IOException;
  }

  /// Runs the parser, and ignores the parser's own errors, which start with the file name.
  private static void read(Reading reading) throws IOException {
    try {
      reading.run();
    } catch (IOException refused) {
      if (!String.valueOf(refused.getMessage()).startsWith(FILE + ": ")) {
        throw refused;
      }
    }
  }
}
