package io.relais.node.config;

import io.relais.broker.settings.HostPort;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.storage.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Settings for obtaining the node's certificate from an ACME CA (RFC 8555), such as Let's Encrypt.
public record AcmeConfiguration(
    @Key(
            "Domain names in the certificate, at most 25. A wildcard like `*.example.com` requires `dns-hook`.")
        List<String> domains,
    @Key("Email address at which the certificate authority (CA) can contact you.")
        @Nullable String email,
    @Key(
            value = "URL of the CA's ACME directory.",
            defaultValue = "https://acme-v02.api.letsencrypt.org/directory")
        String directory,
    @Key(
            value =
                "File with the CA certificates to trust for `directory`, instead of the JDK's trust store.",
            mustExist = true)
        @Nullable Path ca,
    @Key(
            value =
                "Address on which the node serves HTTP-01 challenges. Port 80 of each domain must be"
                    + " routed to this address.",
            defaultValue = "0.0.0.0:80")
        HostPort bind,
    @Key(
            value =
                "Program that sets DNS records. If set, the node uses DNS-01 challenges and does not"
                    + " listen on `bind`.",
            mustExist = true)
        @Nullable Path dnsHook,
    @Key(
            value = "How long to wait for a new DNS record to reach all name servers. Up to 1h.",
            defaultValue = "1m")
        Duration dnsWait,
    @Key(value = "Key type of the certificate: P-256 or 2048-bit RSA.", defaultValue = "ec")
        KeyType keyType,
    @Key("Key ID, for a CA that requires external account binding.") @Nullable String eabKid,
    @Key(value = "HMAC key for `eab-kid`, in base64url.", secret = true)
        @Nullable String eabHmacKey) {
  private static final int DOMAINS_MAX = 25;
  private static final int DOMAIN_CHARS_MAX = 253;
  private static final Pattern DOMAIN =
      Pattern.compile("(\\*\\.)?([a-z0-9][a-z0-9-]{0,62}\\.)*[a-z][a-z0-9-]{0,62}");

  /// The algorithm of the certificate's key.
  public enum KeyType {
    EC,
    RSA
  }

  public AcmeConfiguration {
    domains =
        domains.stream()
            .map(one -> one.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
            .distinct()
            .toList();
    Violations violations = new Violations();
    violations.require(
        !domains.isEmpty(), "domains", "is empty; add a domain, like mqtt.example.com");
    violations.entries("domains", domains.size(), DOMAINS_MAX);
    for (String domain : domains) {
      violations.require(
          domain.length() <= DOMAIN_CHARS_MAX && DOMAIN.matcher(domain).matches(),
          "domains",
          "contains '%s'; write DNS names like mqtt.example.com, without scheme or port, and use punycode for letters other than a to z"
              .formatted(domain));
      violations.require(
          dnsHook != null || !domain.startsWith("*."),
          "domains",
          "contains the wildcard %s, which needs dns-hook".formatted(domain),
          "dns-hook");
    }
    violations.require(
        email == null || email.matches("[\\w.+'-]+@[\\w.-]+"),
        "email",
        "is '%s'; write one address like you@example.com".formatted(email));
    String problem =
        directory.startsWith("https://")
            ? WebAddress.problem(directory, false)
            : "is not a URL like https://example.com/directory";
    violations.require(problem == null, "directory", String.valueOf(problem));
    violations.require(
        dnsHook == null || Files.isExecutable(dnsHook),
        "dns-hook",
        "is %s, which this user may not run; use chmod +x".formatted(dnsHook));
    violations.range("dns-wait", dnsWait, Duration.ZERO, Duration.ofHours(1));
    violations.require(
        (eabKid == null) == (eabHmacKey == null),
        "eab-kid",
        "and eab-hmac-key belong together; set both or neither");
    violations.require(
        eabHmacKey == null || eabHmacKey.matches("[\\w-]+=*"),
        "eab-hmac-key",
        "is not valid base64url; copy it exactly as the CA shows it");
    violations.throwIfAny();
  }

  /// Returns the file in a data directory that holds the certificate and private key for the node's
  /// listeners.
  public static Path fileIn(Path data) {
    return data.resolve(DataDirectory.ACME);
  }

  @Override
  public String toString() {
    return "AcmeConfiguration" + domains; // keeps the HMAC key out of logs
  }
}
