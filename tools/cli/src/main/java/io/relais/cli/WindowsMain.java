package io.relais.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/// Runs [Main] for `relais.cmd`, with Unicode in the arguments and on the console.
///
/// Java's own arguments are unusable for payloads on Windows: they lose quotes and all characters
/// outside the system's code page, and `*` is replaced with file names.
@SuppressWarnings("restricted") // jvm.options enables native access
public final class WindowsMain {
  private static final int UTF_8_CODE_PAGE = 65_001;

  private final SymbolLookup kernel = SymbolLookup.libraryLookup("kernel32", Arena.global());

  private WindowsMain() {}

  public static void main(String[] unused) throws Throwable {
    var windows = new WindowsMain();
    windows.printUtf8();
    String line = windows.commandLine();
    String mainClass = " " + WindowsMain.class.getName();
    String arguments = line.substring(line.indexOf(mainClass) + mainClass.length());
    Main.main(WindowsArguments.split(arguments).toArray(String[]::new));
  }

  private MethodHandle function(String name, FunctionDescriptor signature) {
    return Linker.nativeLinker().downcallHandle(kernel.findOrThrow(name), signature);
  }

  private String commandLine() throws Throwable {
    var text =
        (MemorySegment) function("GetCommandLineW", FunctionDescriptor.of(ADDRESS)).invokeExact();
    return text.reinterpret(Integer.MAX_VALUE).getString(0, StandardCharsets.UTF_16LE);
  }

  /// Switches the console to UTF-8 until the process exits.
  private void printUtf8() throws Throwable {
    int before =
        (int) function("GetConsoleOutputCP", FunctionDescriptor.of(JAVA_INT)).invokeExact();
    if (before == 0 || before == UTF_8_CODE_PAGE) { // 0 means that there is no console
      return;
    }
    MethodHandle setter = function("SetConsoleOutputCP", FunctionDescriptor.ofVoid(JAVA_INT));
    setCodePage(setter, UTF_8_CODE_PAGE);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> setCodePage(setter, before)));
  }

  private static void setCodePage(MethodHandle setter, int codePage) {
    try {
      setter.invokeExact(codePage);
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot set the code page of the console", e);
    }
  }
}
