package io.relais.lab;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// A Linux TUN (virtual network) device. This process reads the IP packets that are sent through
/// the device, and writes the packets that the device should receive.
///
/// Owner: one thread reads, and any thread may write.
final class Tun {
  private static final int O_RDWR = 2;
  private static final int O_CLOEXEC = 0x80000;
  private static final long TUNSETIFF = 0x400454CA;
  private static final short IFF_TUN_NO_PI = 0x1001;
  private static final int IFREQ_BYTES = 40;
  private static final int IFREQ_FLAGS = 16;
  private static final int PACKET_BYTES_MAX = 1_500;

  private static final FunctionDescriptor TRANSFER =
      FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle READ = libc("read", TRANSFER);
  private static final MethodHandle WRITE = libc("write", TRANSFER);
  private static final MethodHandle CLOSE =
      libc("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final MethodHandle OPEN =
      libc("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle IOCTL =
      libc("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));

  private final int descriptor;
  private final MemorySegment in = Arena.ofAuto().allocate(PACKET_BYTES_MAX);
  private final MemorySegment out = Arena.ofAuto().allocate(PACKET_BYTES_MAX);
  private boolean closed;

  Tun(String name) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      descriptor = (int) call(OPEN, arena.allocateFrom("/dev/net/tun"), O_RDWR | O_CLOEXEC);
      MemorySegment request = arena.allocate(IFREQ_BYTES);
      request.setString(0, name);
      request.set(JAVA_SHORT, IFREQ_FLAGS, IFF_TUN_NO_PI);
      if (descriptor < 0 || call(IOCTL, descriptor, TUNSETIFF, request) < 0) {
        throw new IOException("Cannot create the network device " + name + " with /dev/net/tun");
      }
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle libc(String name, FunctionDescriptor types) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), types);
  }

  private static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (Throwable e) {
      throw new IllegalStateException("A call of the C library is declared wrongly", e);
    }
  }

  /// Waits for a packet.
  ///
  /// @return null if the device has been deleted
  byte @Nullable [] read() {
    long length = call(READ, descriptor, in, in.byteSize());
    if (length >= 0) {
      return in.asSlice(0, length).toArray(JAVA_BYTE);
    }
    synchronized (this) {
      closed = true;
      call(CLOSE, descriptor);
    }
    return null;
  }

  /// Writes a packet. The packet is lost if the device is down, as on a real network.
  synchronized void write(byte[] packet) {
    if (!closed) {
      out.copyFrom(MemorySegment.ofArray(packet));
      call(WRITE, descriptor, out, (long) packet.length);
    }
  }
}
