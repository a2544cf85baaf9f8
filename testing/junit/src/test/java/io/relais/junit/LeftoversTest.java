package io.relais.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.spi.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a closed broker leaves no threads, file descriptors or references to application
/// objects behind. Set `-Drelais.rounds=1000` to start and close the broker more often.
@EnabledOnOs(OS.LINUX)
@Tag("modules")
class LeftoversTest {
  /// Returns the names of all threads, except pool threads such as the JDK's, which start and stop
  /// on their own.
  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(
            name ->
                !name.matches(
                    "(ForkJoinPool|VirtualThread|awaitility|junit|CompletableFuture|process reaper|Cleaner).*|.*Poller.*"))
        .sorted()
        .toList();
  }

  private static long descriptors() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.count();
    }
  }

  private static WeakReference<Object> startAndClose(int count, boolean isOnDisk) {
    var applicationObject = new AtomicInteger();
    var nodes =
        new Nodes(
            count,
            isOnDisk,
            builder ->
                builder
                    .onPublished("#", _ -> applicationObject.incrementAndGet())
                    .interceptor((_, message) -> message.withQos(applicationObject.get())));
    try {
      nodes.startStopped();
      nodes.get(0).publish(Message.of("a", "b").withQos(1).withRetain(true));
      try (var socket = new Socket(InetAddress.getLoopbackAddress(), nodes.get(count - 1).port())) {
        socket.getOutputStream().write(HexFormat.of().parseHex("100c00044d515454040200000000"));
        assertThat(socket.getInputStream().readNBytes(4)).endsWith(0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } finally {
      nodes.close();
    }
    return new WeakReference<>(applicationObject);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, true"})
  void a_closed_broker_leaves_no_thread_descriptor_or_object(int count, boolean isOnDisk)
      throws IOException {
    List<String> threads = threads();
    List<WeakReference<Object>> held = new ArrayList<>(List.of(startAndClose(count, isOnDisk)));
    long descriptors = descriptors();

    for (int i = 1; i < Integer.getInteger("relais.rounds", 3); i++) {
      held.add(startAndClose(count, isOnDisk));
    }

    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> {
              assertThat(threads()).isSubsetOf(threads).noneMatch(name -> name.startsWith("Time"));
              assertThat(descriptors()).isLessThanOrEqualTo(descriptors);
              // Force a garbage collection through JMX, because the test JVMs ignore `System.gc()`.
              ManagementFactory.getPlatformMBeanServer()
                  .invoke(
                      new ObjectName("com.sun.management:type=DiagnosticCommand"),
                      "gcRun",
                      null,
                      null);
              assertThat(held).allMatch(reference -> reference.get() == null);
            });
  }
}
