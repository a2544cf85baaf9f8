package io.relais.systemtests;

import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import io.netty.util.ResourceLeakTracker;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails a test class if a Netty buffer, or another reference-counted object in this JVM, became
/// unreachable without being released. JUnit applies this extension to every system test.
///
/// Netty's own detector is not enough, because it only samples buffers, and only logs a leak at
/// some later allocation.
///
/// Owner: any thread.
public final class LeakCheck implements BeforeAllCallback, AfterAllCallback {
  private static final int REPORTED_MAX = 5;
  private static final Set<Tracker<?>> UNRELEASED = ConcurrentHashMap.newKeySet();

  private static volatile String runningClass = "no test";

  static {
    ResourceLeakDetectorFactory.setResourceLeakDetectorFactory(new DetectorFactory());
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    runningClass = context.getRequiredTestClass().getName();
  }

  @Override
  public void afterAll(ExtensionContext context) throws JMException {
    assertNoLeaks();
  }

  static void assertNoLeaks() throws JMException {
    // Collect garbage only if the running test class has unreleased objects. Most test classes have
    // none.
    if (UNRELEASED.stream().anyMatch(tracker -> tracker.testClass.equals(runningClass))) {
      collectGarbage();
    }
    List<Tracker<?>> leaks = new ArrayList<>();
    for (Tracker<?> tracker : List.copyOf(UNRELEASED)) {
      // If the removal fails, the object was released after the copy was made.
      if (tracker.refersTo(null) && UNRELEASED.remove(tracker)) {
        leaks.add(tracker);
      }
    }
    if (!leaks.isEmpty()) {
      var failure =
          new AssertionError("objects of Netty that were never released: " + leaks.size());
      leaks.stream().limit(REPORTED_MAX).forEach(leak -> failure.addSuppressed(leak.allocation));
      throw failure;
    }
  }

  /// Forces a garbage collection through JMX, because `System.gc()` is disabled in
  /// testing/jvm.options.
  private static void collectGarbage() throws JMException {
    ManagementFactory.getPlatformMBeanServer()
        .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcRun", null, null);
  }

  private static final class DetectorFactory extends ResourceLeakDetectorFactory {
    @Override
    @SuppressWarnings("deprecation") // the only abstract factory method is deprecated
    public <T> ResourceLeakDetector<T> newResourceLeakDetector(
        Class<T> type, int samplingInterval, long maxActive) {
      return new ResourceLeakDetector<>(type, samplingInterval) {
        @Override
        public ResourceLeakTracker<T> track(T resource) {
          return trackForcibly(resource);
        }

        @Override
        public ResourceLeakTracker<T> trackForcibly(T resource) {
          var tracker = new Tracker<>(resource, type);
          UNRELEASED.add(tracker);
          return tracker;
        }
      };
    }
  }

  private static final class Tracker<T> extends WeakReference<T> implements ResourceLeakTracker<T> {
    final String testClass = runningClass;
    final Throwable allocation;

    Tracker(T resource, Class<T> type) {
      super(resource);
      allocation = new Throwable(type.getSimpleName() + " allocated during " + testClass);
    }

    @Override
    public void record() {
      // Only the allocation is recorded.
    }

    @Override
    public void record(Object hint) {
      // Only the allocation is recorded.
    }

    @Override
    public boolean close(T resource) {
      try {
        return UNRELEASED.remove(this);
      } finally {
        Reference.reachabilityFence(resource);
      }
    }
  }
}
