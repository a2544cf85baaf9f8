package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.Channel;
import io.relais.broker.access.Loopback;
import io.relais.formats.Urls;
import io.relais.rules.rule.Texts;
import io.relais.spi.toolkit.Toolkit;
import jakarta.mail.Address;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.util.MailConnectException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends an e-mail by SMTP.
final class Mail {
  private static final Logger LOG = LoggerFactory.getLogger(Mail.class);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

  /// Matches an SMTP error code. It is applied to the messages of the mail library's exceptions,
  /// which contain the server's reply.
  private static final Pattern REPLY = Pattern.compile("[45]\\d\\d\\b");

  private Mail() {}

  static @Nullable String problemWith(String addresses) {
    String advice = "must be e-mail addresses like ann@example.com, separated by commas";
    try {
      for (InternetAddress address : InternetAddress.parse(addresses)) {
        address.validate();
      }
      return addresses.contains("@") ? null : advice;
    } catch (AddressException unused) {
      return advice;
    }
  }

  /// Whether `address` is one of the channel's recipients.
  static boolean isRecipient(Channel channel, String address) {
    try {
      return plain(InternetAddress.parse(requireNonNullElse(channel.to(), ""))).contains(address);
    } catch (AddressException notAddresses) {
      // The channel has been changed to another type, whose `to` is a topic or a chat ID.
      return false;
    }
  }

  /// @return the addresses that were refused if the server accepted the e-mail for only some
  ///   recipients, or null if it accepted all
  static Notification.@Nullable Partial send(Channel to, Notification message, Duration timeout)
      throws IOException {
    URI url = URI.create(requireNonNull(to.url()));
    String host = requireNonNull(Urls.host(url));
    boolean isTls = url.getScheme().equals("smtps") || Urls.port(url) == 465;
    Session session = session(to, host, isTls, timeout);
    String secret = requireNonNullElse(to.secret(), "");
    boolean isAccepted = false;
    try (Transport server = session.getTransport("smtp")) {
      var mail = new MimeMessage(session);
      mail.setFrom(to.from());
      mail.setRecipients(Message.RecipientType.TO, to.to());
      mail.setSubject(Texts.cut(message.text().lines().findFirst().orElse(""), 150), "UTF-8");
      mail.setHeader("Auto-Submitted", "auto-generated");
      mail.setHeader("Importance", message.priority().name().toLowerCase(Locale.ROOT));
      mail.setText(Channels.withLink(to, message.text()), "UTF-8");
      server.connect(
          host,
          Urls.port(url) > 0 ? Urls.port(url) : isTls ? 465 : 587,
          to.username(),
          secret.isEmpty() ? null : secret);
      server.sendMessage(
          mail,
          message.recipient() == null
              ? mail.getAllRecipients()
              : InternetAddress.parse(message.recipient()));
      isAccepted = true;
      return null;
    } catch (MessagingException e) {
      if (isAccepted) {
        LOG.debug("{} accepted the e-mail, and closed the connection before QUIT", url, e);
        return null;
      }
      if (e instanceof SendFailedException partialFailure
          && partialFailure.getValidSentAddresses() != null
          && partialFailure.getValidSentAddresses().length > 0) {
        List<String> refused = plain(partialFailure.getInvalidAddresses());
        List<String> later = plain(partialFailure.getValidUnsentAddresses());
        return new Notification.Partial(
            url + " has refused " + Toolkit.oneLine(replies(e)), refused, later);
      }
      String explanation = explain(e, timeout);
      throw failure(
          e,
          url
              + " did not accept the e-mail: "
              + Toolkit.oneLine(
                  secret.isEmpty() ? explanation : explanation.replace(secret, "(secret)")));
    }
  }

  private static List<String> plain(Address @Nullable [] addresses) {
    return Stream.ofNullable(addresses)
        .flatMap(Stream::of)
        .map(address -> ((InternetAddress) address).getAddress())
        .toList();
  }

  private static String replies(MessagingException failure) {
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(SMTPAddressFailedException.class::isInstance)
        .map(SMTPAddressFailedException.class::cast)
        .map(
            refusal ->
                refusal.getAddress() + " (" + String.valueOf(refusal.getMessage()).strip() + ")")
        .collect(Collectors.joining(", "));
  }

  private static String explain(MessagingException failure, Duration timeout) {
    return switch (failure.getCause()) {
      case null -> String.valueOf(failure.getMessage());
      case SocketTimeoutException unused when !(failure instanceof MailConnectException) ->
          "it did not respond within %d s, so the e-mail may still arrive"
              .formatted(timeout.toSeconds());
      case SSLException e
          when String.valueOf(e.getMessage()).contains("unrecognized SSL message") ->
          "this port does not use implicit TLS; use smtp://";
      case SSLException e -> "TLS failed: " + e.getMessage() + "; for a private CA, set ca";
      case SMTPAddressFailedException unused -> "it has refused " + replies(failure);
      case Throwable other -> failure.getMessage() + ": " + other.getMessage();
    };
  }

  private static Session session(Channel to, String host, boolean isTls, Duration timeout)
      throws IOException {
    boolean hasFiles = to.ca() != null || to.certificate() != null;
    boolean mayBePlain =
        !isTls && !hasFiles && (Boolean.TRUE.equals(to.insecure()) || Loopback.isHost(host));
    var settings = new Properties();
    BiConsumer<String, Object> smtp =
        (key, value) -> settings.setProperty("mail.smtp." + key, value.toString());
    smtp.accept("sendpartial", true);
    smtp.accept("quitwait", false);
    smtp.accept("connectiontimeout", CONNECT_TIMEOUT.toMillis());
    smtp.accept("timeout", timeout.toMillis());
    smtp.accept("ssl.enable", isTls);
    smtp.accept("ssl.checkserveridentity", !mayBePlain);
    smtp.accept("starttls.enable", !isTls);
    smtp.accept("starttls.required", !isTls && !mayBePlain);
    if (mayBePlain) {
      smtp.accept("ssl.trust", "*"); // plain text is allowed, so accept any certificate
    }
    if (hasFiles) {
      settings.put("mail.smtp.ssl.socketFactory", Channels.tls(to).context().getSocketFactory());
      smtp.accept("socketFactory.fallback", false); // no fallback to the JDK's trusted CAs
    }
    if (to.ehloName() != null) {
      smtp.accept("localhost", to.ehloName());
    }
    // Without this, the Message-ID header would reveal this machine's name.
    settings.setProperty("mail.from", requireNonNull(to.from()));
    return Session.getInstance(settings);
  }

  /// Converts a send failure to an exception. Each address has its own SMTP reply, and if any reply
  /// is temporary, the whole failure is temporary.
  static IOException failure(MessagingException failure, String reason) {
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .map(cause -> REPLY.matcher(String.valueOf(cause.getMessage())))
        .filter(Matcher::lookingAt)
        .map(reply -> Integer.parseInt(reply.group()))
        .min(Comparator.naturalOrder())
        .<IOException>map(
            code ->
                NotificationException.ofSmtp(
                    code, failure instanceof AuthenticationFailedException, reason))
        .orElseGet(() -> new IOException(reason, failure));
  }
}
