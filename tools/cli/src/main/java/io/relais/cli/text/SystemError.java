package io.relais.cli.text;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;

/// An error of the operating system that Java reports only by its message. Linux translates these
/// messages, so this class asks the C library for the wording in the language of this process.
public enum SystemError {
  INPUT_OUTPUT(5, "Input/output error"),
  CONNECTION_REFUSED(111, "Connection refused");

  private static final int MESSAGE_BYTES_MAX = 1_024;

  private final int linuxNumber;
  private final String english;

  SystemError(int linuxNumber, String english) {
    this.linuxNumber = linuxNumber;
    this.english = english;
  }

  /// Returns the message of this error, as it appears in an exception.
  public String message() {
    return System.getProperty("os.name").equals("Linux") ? translated() : english;
  }

  @SuppressWarnings("restricted") // jvm.options enables native access
  private String translated() {
    Linker linker = Linker.nativeLinker();
    MethodHandle strerror =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("strerror"),
            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    try {
      var text = (MemorySegment) strerror.invokeExact(linuxNumber);
      return new String(
          bytesOf(text.reinterpret(MESSAGE_BYTES_MAX)),
          Charset.forName(System.getProperty("native.encoding")));
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call strerror", e);
    }
  }

  private static byte[] bytesOf(MemorySegment text) {
    long length = 0;
    while (text.get(ValueLayout.JAVA_BYTE, length) != 0) {
      length++;
    }
    return text.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
  }
}
