package io.relais.testkit;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A JUnit extension for test classes whose nodes use port 1883 and the ports after it. Tests run
/// in several JVMs, so a file lock ensures that only one of these classes runs at a time.
public final class UsualPorts implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    FileChannel file =
        FileChannel.open(
            Path.of("target", "usual-ports.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
    // JUnit closes the file after the test class, which releases the lock.
    context.getStore(ExtensionContext.Namespace.create(UsualPorts.class)).put("lock", file);
    var _ = file.lock();
  }
}
