package io.relais.features.alarms;

import io.relais.runtime.delivery.Answer;
import java.io.IOException;
import java.time.Duration;

/// The service of a channel has answered, and has not taken the message.
final class NotificationException extends IOException {
  /// For a service that is over a limit, and does not say for how long.
  private static final Duration LIMIT_PAUSE = Duration.ofMinutes(1);

  private static final Duration PAUSE_MAX = Duration.ofHours(1);

  private final Answer.Failure answer;

  /// Whether a service may ban an address that gets this answer often.
  final boolean risksBan;

  private NotificationException(Answer.Failure response) {
    this(response, false);
  }

  private NotificationException(Answer.Failure response, boolean risksBan) {
    super(response.why());
    this.risksBan = risksBan;
    this.answer = response;
  }

  /// @param retryAfter the pause that the service asks for; not positive: none
  static NotificationException ofHttp(int status, Duration retryAfter, String reason) {
    if (retryAfter.isPositive()) {
      return new NotificationException(
          new Answer.NotNow(reason, retryAfter.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : retryAfter));
    }
    return new NotificationException(
        switch (status) {
          case 401, 407 -> new Answer.Unauthorized(reason);
          case 408, 429 -> new Answer.NotNow(reason, LIMIT_PAUSE);
          default ->
              status < 500 ? new Answer.Refused(reason) : new Answer.NotNow(reason, Duration.ZERO);
        },
        status == 403 || status == 429);
  }

  /// Only a code from 500 on is permanent (RFC 5321, 4.2.1). RFC 4954 has those for logins.
  static NotificationException ofSmtp(int code, boolean isAtLogin, String reason) {
    if (code < 500) {
      return new NotificationException(new Answer.NotNow(reason, LIMIT_PAUSE), true);
    }
    return new NotificationException(
        isAtLogin || code == 530 ? new Answer.Unauthorized(reason) : new Answer.Refused(reason));
  }

  Answer.Failure answer() {
    return answer;
  }
}
