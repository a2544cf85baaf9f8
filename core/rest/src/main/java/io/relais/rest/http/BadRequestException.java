package io.relais.rest.http;

import io.relais.rest.http.Refusals.Reason;

/// Rejects a request before it reaches a handler.
final class BadRequestException extends Exception {
  private static final long serialVersionUID = 1;

  private final int status;
  private final String title;
  private final Reason reason;

  BadRequestException(int status, String title, String detail, Reason reason) {
    super(detail, null, false, false);
    this.status = status;
    this.title = title;
    this.reason = reason;
  }

  static BadRequestException malformed(String detail) {
    return new BadRequestException(400, "Bad request", detail, Reason.MALFORMED);
  }

  int status() {
    return status;
  }

  String title() {
    return title;
  }

  Reason reason() {
    return reason;
  }
}
