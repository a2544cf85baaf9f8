package io.relais.cli;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles SIGHUP, which by convention makes a daemon reload its configuration. Without a handler,
/// the signal would terminate the node. The JDK's only signal API is `sun.misc.Signal`. This class
/// calls it through reflection, because direct use causes a compiler warning that cannot be
/// suppressed.
final class HangUp {
  private static final Logger LOG = LoggerFactory.getLogger(HangUp.class);

  private HangUp() {}

  /// @param action runs on a new thread for each signal
  static void onSignal(Runnable action) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "handle" -> {
                Thread.ofPlatform().name("relais-reload").start(action);
                yield null;
              }
              case "equals" -> arguments != null && proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              default -> "HangUp";
            };
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> listener = Class.forName("sun.misc.SignalHandler");
      Object hup = signal.getConstructor(String.class).newInstance("HUP");
      var _ =
          signal
              .getMethod("handle", signal, listener)
              .invoke(
                  null,
                  hup,
                  Proxy.newProxyInstance(
                      HangUp.class.getClassLoader(), new Class<?>[] {listener}, handler));
    } catch (ReflectiveOperationException e) {
      LOG.debug("SIGHUP cannot be caught here", e);
    }
  }
}
