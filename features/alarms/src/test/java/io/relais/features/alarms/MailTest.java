package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.delivery.Answer;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.internet.InternetAddress;
import java.net.SocketTimeoutException;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;
import org.junit.jupiter.api.Test;

class MailTest {
  private static Answer classify(MessagingException failure) {
    return ((NotificationException) Mail.failure(failure, "why")).answer();
  }

  private static MessagingException afterText(int code) {
    return new SMTPSendFailedException(
        ".", code, code + "-first\n" + code + " last", null, null, null, null);
  }

  private static MessagingException afterAddresses(int... codes) {
    var all = new SendFailedException("Invalid Addresses");
    for (int code : codes) {
      all.setNextException(
          new SMTPAddressFailedException(new InternetAddress(), "RCPT", code, code + " no"));
    }
    return all;
  }

  @Test
  void only_permanent_smtp_errors_count_as_refusals() {
    assertThat(classify(afterText(554))).isInstanceOf(Answer.Refused.class);
    assertThat(classify(afterText(451))).isInstanceOf(Answer.NotNow.class);
    assertThat(classify(afterAddresses(550, 553))).isInstanceOf(Answer.Refused.class);
    assertThat(classify(afterAddresses(550, 450))).isInstanceOf(Answer.NotNow.class);
  }

  @Test
  void a_wrong_or_missing_login_differs_from_one_that_cannot_be_checked() {
    assertThat(classify(new AuthenticationFailedException("535 no")))
        .isInstanceOf(Answer.Unauthorized.class);
    assertThat(classify(afterText(530))).isInstanceOf(Answer.Unauthorized.class);
    assertThat(classify(new AuthenticationFailedException("454 later")))
        .isInstanceOf(Answer.NotNow.class);
  }

  @Test
  void a_number_in_a_network_error_is_not_taken_for_an_smtp_reply_code() {
    var failure =
        new MessagingException("Cannot connect to port 587", new SocketTimeoutException());

    assertThat(Mail.failure(failure, "why")).isNotInstanceOf(NotificationException.class);
  }
}
