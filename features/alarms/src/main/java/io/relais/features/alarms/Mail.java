package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.Channel;
import io.relais.broker.access.Loopback;
import io.relais.formats.Urls;
import io.relais.spi.toolkit.Toolkit;
import io.relais.telemetry.rule.Texts;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends an e-mail by SMTP.
final class Mail {
  private Mail() {}

  static @Nullable String problemWith(String addresses) {
    String advice = "must be e-mail addresses like ann@example.com, with commas between them";
    try {
      for (InternetAddress one : InternetAddress.parse(addresses)) {
        one.validate();
      }
      return addresses.contains("@") ? null : advice;
    } catch (AddressException _) {
      return advice;
    }
  }

  /// @return which addresses were refused while others have got it; null: none
  static @Nullable String send(Channel to, String text, Duration timeout) throws IOException {
    URI url = URI.create(requireNonNull(to.url()));
    String host = requireNonNull(Urls.host(url));
    boolean isTls = url.getScheme().equals("smtps") || Urls.port(url) == 465;
    boolean needsStartTls = !isTls && !Boolean.TRUE.equals(to.insecure()) && !Loopback.isHost(host);
    var settings = new Properties();
    Map.of(
            "sendpartial",
            true,
            "ssl.enable",
            isTls,
            "ssl.checkserveridentity",
            true,
            "starttls.enable",
            needsStartTls,
            "starttls.required",
            needsStartTls,
            "connectiontimeout",
            timeout.toMillis(),
            "timeout",
            timeout.toMillis())
        .forEach((key, value) -> settings.setProperty("mail.smtp." + key, value.toString()));
    settings.setProperty(
        "mail.from", requireNonNull(to.from())); // or the message ID names this machine
    Session session = Session.getInstance(settings);
    String secret = requireNonNullElse(to.secret(), "");
    try (Transport server = session.getTransport("smtp")) {
      var mail = new MimeMessage(session);
      mail.setFrom(to.from());
      mail.setRecipients(Message.RecipientType.TO, to.to());
      mail.setSubject(Texts.cut(text.lines().findFirst().orElse(""), 150), "UTF-8");
      mail.setHeader("Auto-Submitted", "auto-generated");
      mail.setText(text, "UTF-8");
      server.connect(
          host,
          Urls.port(url) > 0 ? Urls.port(url) : isTls ? 465 : 587,
          to.username(),
          secret.isEmpty() ? null : secret);
      server.sendMessage(mail, mail.getAllRecipients());
      return null;
    } catch (MessagingException e) {
      if (e instanceof SendFailedException some
          && some.getValidSentAddresses() != null
          && some.getValidSentAddresses().length > 0) {
        return url
            + " has refused "
            + Stream.of(some.getInvalidAddresses(), some.getValidUnsentAddresses())
                .filter(Objects::nonNull)
                .flatMap(Stream::of)
                .map(Object::toString)
                .collect(Collectors.joining(", "));
      }
      String said = e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause().getMessage());
      throw new IOException(
          url
              + " did not take the e-mail: "
              + Toolkit.oneLine(secret.isEmpty() ? said : said.replace(secret, "(secret)")),
          e);
    }
  }
}
