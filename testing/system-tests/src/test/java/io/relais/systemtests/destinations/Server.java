package io.relais.systemtests.destinations;

import java.io.IOException;
import java.util.List;

/// The server behind a sink, webhook or bridge. At first, it accepts only [Device#GOOD].
///
/// Owner: the test's thread, except that any thread may start the server.
interface Server extends AutoCloseable {
  /// The port to which the cable forwards.
  int port();

  /// Returns the destination's settings, without their prefix.
  ///
  /// @param address the host and port of the cable
  List<String> settings(String address);

  /// Words that the reason for a refused message must contain.
  String refusal();

  /// Returns the number of each message that the server has confirmed so far, once for each copy.
  /// The test reads them directly, not through the cable.
  List<Integer> arrivals() throws Exception;

  /// Whether the manual promises that a repeated message is stored only once.
  default boolean storesOnce() {
    return false;
  }

  void acceptFixable() throws Exception;

  @Override
  void close() throws IOException;
}
