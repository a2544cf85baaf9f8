package io.relais.broker.listener;

/// How clients connect to a listener.
public enum Transport {
  TCP(false, false),
  TLS(true, false),
  WEBSOCKET(false, true),
  SECURE_WEBSOCKET(true, true),
  UNIX(false, false);

  private final boolean secure;
  private final boolean web;

  Transport(boolean secure, boolean web) {
    this.secure = secure;
    this.web = web;
  }

  /// Estimates the memory that a connection needs before login: the TLS engine with an incomplete
  /// record, and the head of an HTTP request.
  public int strangerBytes() {
    return (secure ? 48 * 1024 : 0) + (web ? RequestHead.BYTES_MAX : 0);
  }

  public boolean isSecure() {
    return secure;
  }

  public boolean isWebSocket() {
    return web;
  }
}
