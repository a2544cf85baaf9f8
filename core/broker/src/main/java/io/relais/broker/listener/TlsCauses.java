package io.relais.broker.listener;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Classifies failed TLS handshakes by their exception messages, because the JDK and BoringSSL
/// provide no error codes for them.
final class TlsCauses {
  private static final String GIVE_CA =
      "Give it the CA file, and put the intermediate certificates into tls.certificate.";
  private static final String CHECK_NAME =
      "Check the client's CA file and clock, and that the certificate matches the host name that the"
          + " client uses.";

  static final Cause LEFT =
      new Cause(
          "it aborted the TLS handshake after receiving this listener's certificate", CHECK_NAME);
  static final Cause SLOW =
      new Cause("the TLS handshake took too long", "If it is slow, raise handshake-timeout.");
  static final Cause OTHER =
      new Cause(
          "the TLS handshake failed",
          "Check that it uses TLS 1.2 or 1.3. The debug log level shows the error.");

  private static final Pattern VERSION =
      Pattern.compile(
          "client (?:requested protocol|supported protocol versions) \\[?(?:sslv|tlsv1(?:\\.(\\d))?)");
  private static final String ALERT = "(received fatal alert: |(tlsv13?|sslv3) alert )";

  private record Known(Pattern words, Cause cause) {
    Known(String words, String reason, String advice) {
      this(Pattern.compile(words), new Cause(reason, advice));
    }
  }

  /// The known messages. The first match wins.
  private static final List<Known> KNOWN =
      List.of(
          new Known(
              ALERT + "unknown ca",
              "it does not trust the CA that issued this listener's certificate",
              GIVE_CA),
          new Known(
              ALERT + "certificate expired",
              "it considers this listener's certificate expired",
              "Set its clock, or renew tls.certificate."),
          new Known(
              ALERT + "((bad|unsupported) certificate|certificate unknown)",
              "it refused this listener's certificate",
              CHECK_NAME),
          new Known(
              ALERT,
              "it ended the TLS handshake with an error, probably about this listener's certificate",
              CHECK_NAME),
          new Known(
              "no cipher suites in common|no shared cipher",
              "it has no cipher suite in common with this listener",
              "Turn on ECDHE with AES-GCM in the client. Check tls.ciphers, and that the client supports"
                  + " the certificate's key type (RSA or EC)."),
          new Known(
              "no available authentication scheme|signature algorithm|no common named group",
              "it has no signature algorithm or curve in common with this listener",
              "Use a certificate with an RSA key, or turn on P-256 and SHA-256 in the client."),
          new Known(
              "empty client certificate|did not return a certificate",
              "it sent no client certificate",
              "Give the client a certificate from a CA in tls.ca, or change tls.client-certificate."),
          new Known(
              "certificate has been revoked",
              "its certificate is revoked",
              "Give it a new certificate."),
          new Known(
              "notafter|notbefore|validity check",
              "its certificate has expired, or is not valid yet",
              "Renew it, and check the clock of this node."),
          new Known(
              "revocation status",
              "there is no valid revocation list for its certificate",
              "Put a current revocation list from each CA into tls.crl."),
          new Known(
              "key ?usage",
              "its certificate is not valid for client authentication",
              "Issue a certificate with the clientAuth extended key usage."),
          new Known(
              "pkix path|no trusted certificate|trust anchor",
              "its certificate is from an unknown CA",
              "Add the CA to tls.ca, or configure the client to send its intermediate certificates."),
          new Known("not an ssl/tls record", "it does not speak TLS", Cause.USE_TLS));

  private TlsCauses() {}

  /// @param description the alert number, see RFC 8446, section 6
  static Cause ofAlert(int description) {
    String name =
        switch (description) {
          case 42, 43, 46 -> "bad certificate";
          case 45 -> "certificate expired";
          case 48 -> "unknown ca";
          default -> "";
        };
    return of("received fatal alert: " + name);
  }

  static Cause of(Throwable failure) {
    return of(normalizedMessages(failure));
  }

  private static Cause of(String words) {
    Matcher version = VERSION.matcher(words);
    if (version.find()) {
      String offered =
          version.group().endsWith("sslv")
              ? "SSL"
              : "TLS 1." + requireNonNullElse(version.group(1), "0");
      return new Cause(
          "it requested " + offered + ", which this listener does not offer",
          "Configure the client to use TLS 1.2 or 1.3, whichever tls.versions allows.");
    }
    return KNOWN.stream()
        .filter(known -> known.words.matcher(words).find())
        .map(Known::cause)
        .findFirst()
        .orElse(OTHER);
  }

  private static String normalizedMessages(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(8)
        .map(Throwable::toString)
        .collect(Collectors.joining("\n"))
        .toLowerCase(Locale.ROOT)
        .replace('_', ' ');
  }
}
