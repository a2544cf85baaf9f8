package io.relais.plugins.raft;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns the unused memory of Ratis's write buffer to Linux. Ratis needs a buffer that fits the
/// largest entry, and Java fills the whole buffer with zeros. Linux provides the pages again if a
/// large entry needs them.
final class UnusedPages {
  private static final Logger LOG = LoggerFactory.getLogger(UnusedPages.class);
  private static final int PAGE_BYTES_MAX = 64 << 10;
  private static final int MADV_DONTNEED = 4;

  private UnusedPages() {}

  /// Frees the whole pages between the position and the limit of a direct buffer. No other thread
  /// may be using the buffer. Does nothing on systems other than 64-bit Linux, or if the JVM would
  /// warn about native access.
  static void free(ByteBuffer buffer) {
    if (!"Linux".equals(System.getProperty("os.name"))
        || !"64".equals(System.getProperty("sun.arch.data.model"))
        || Runtime.version().feature() < 22) {
      return;
    }
    ByteBuffer pages = buffer.alignedSlice(PAGE_BYTES_MAX);
    try {
      if (pages.hasRemaining()
          && (boolean)
              Module.class
                  .getMethod("isNativeAccessEnabled")
                  .invoke(UnusedPages.class.getModule())) {
        Object segment =
            foreign("MemorySegment").getMethod("ofBuffer", Buffer.class).invoke(null, pages);
        if ((int) madvise().invoke(segment, (long) pages.remaining(), MADV_DONTNEED) != 0) {
          LOG.debug("The operating system did not reclaim the write buffer");
        }
      }
    } catch (Throwable e) { // a failure only costs memory
      LOG.debug("The write buffer stays in memory", e);
    }
  }

  /// Looks up `madvise` through reflection, because `java.lang.foreign` is only a preview API in
  /// Java 21.
  private static MethodHandle madvise() throws Throwable {
    Class<?> linkers = foreign("Linker");
    Class<?> layouts = foreign("MemoryLayout");
    Class<?> descriptors = foreign("FunctionDescriptor");
    Object linker = linkers.getMethod("nativeLinker").invoke(null);
    var address =
        (Optional<?>)
            foreign("SymbolLookup")
                .getMethod("find", String.class)
                .invoke(linkers.getMethod("defaultLookup").invoke(linker), "madvise");
    Object descriptor =
        MethodHandles.lookup()
            .unreflect(descriptors.getMethod("of", layouts, layouts.arrayType()))
            .invoke(layout("JAVA_INT"), layout("ADDRESS"), layout("JAVA_LONG"), layout("JAVA_INT"));
    Object options = Array.newInstance(foreign("Linker$Option"), 0);
    return (MethodHandle)
        linkers
            .getMethod("downcallHandle", foreign("MemorySegment"), descriptors, options.getClass())
            .invoke(linker, address.orElseThrow(), descriptor, options);
  }

  private static Object layout(String name) throws ReflectiveOperationException {
    return foreign("ValueLayout").getField(name).get(null);
  }

  private static Class<?> foreign(String name) throws ClassNotFoundException {
    return Class.forName("java.lang.foreign." + name);
  }
}
