package io.relais.features.alarms;

import io.relais.runtime.delivery.Answer;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Thrown when a channel's service has responded, but has not accepted the message.
final class NotificationException extends IOException {
  /// The delay if a service reports a rate limit without saying how long to wait.
  private static final Duration LIMIT_PAUSE = Duration.ofMinutes(1);

  private static final Duration PAUSE_MAX = Duration.ofHours(1);

  private final Answer.Failure response;

  /// Whether the service may ban an IP address that gets this response repeatedly.
  final boolean risksBan;

  /// The new ID of a Telegram chat, or null.
  final @Nullable String movedTo;

  private NotificationException(Answer.Failure response) {
    this(response, false, null);
  }

  private NotificationException(
      Answer.Failure response, boolean risksBan, @Nullable String movedTo) {
    super(response.reason());
    this.movedTo = movedTo;
    this.risksBan = risksBan;
    this.response = response;
  }

  /// @param retryAfter the delay that the service has requested, if positive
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
        status == 403 || status == 429,
        null);
  }

  static NotificationException ofMovedChat(String chat) {
    return new NotificationException(
        new Answer.Refused("the chat has the new ID " + chat), false, chat);
  }

  /// Only codes of 500 and above are permanent failures (RFC 5321, 4.2.1). RFC 4954 defines the
  /// codes for authentication.
  static NotificationException ofSmtp(int code, boolean isAtLogin, String reason) {
    if (code < 500) {
      return new NotificationException(new Answer.NotNow(reason, LIMIT_PAUSE), true, null);
    }
    return new NotificationException(
        isAtLogin || code == 530 ? new Answer.Unauthorized(reason) : new Answer.Refused(reason));
  }

  Answer.Failure answer() {
    return response;
  }
}
