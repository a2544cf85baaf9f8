package io.relais.protocol;

/// The side that sent a packet. Some packets and properties may be sent by only one side.
public enum Sender {
  CLIENT,
  SERVER
}
