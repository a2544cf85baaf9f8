package io.relais.broker.listener;

import io.netty.channel.Channel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;

/// Reserves every 64th file descriptor by opening `/dev/null`, so that closing connections stays
/// fast.
///
/// Netty looks up a connection by its file descriptor in a hash table, where consecutive
/// descriptors occupy adjacent slots. To remove an entry, Netty visits all following entries up to
/// the next empty slot. The reserved descriptors leave such empty slots. With a single loop and no
/// gaps, closing 100,000 connections at once takes 0.3 ms per connection.
///
/// Limits: one descriptor per 63 connections, held until the process exits.
final class DescriptorGap {
  private static final int DISTANCE = 64;

  private DescriptorGap() {}

  static void keepBehind(Channel accepted) {
    if (accepted instanceof UnixChannel channel && (channel.fd().intValue() + 1) % DISTANCE == 0) {
      keep(channel.fd().intValue() + 1);
    }
  }

  private static void keep(int descriptor) {
    try {
      FileDescriptor lowestFree = FileDescriptor.from("/dev/null");
      if (lowestFree.intValue() != descriptor) {
        // the system returned a different descriptor than the one to reserve, which may already be
        // reserved or in use
        lowestFree.close();
      }
    } catch (IOException e) {
      // No file descriptor is free. Do without the reserved one, which is only an optimization.
    }
  }
}
