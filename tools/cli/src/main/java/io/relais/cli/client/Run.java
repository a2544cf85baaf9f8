package io.relais.cli.client;

import io.relais.cli.text.Printable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// Runs one command's connection from CONNECT to DISCONNECT. Converts failures into an error
/// message and an exit code, and disconnects cleanly on Ctrl-C and SIGTERM.
///
/// Owner: the main thread; the shutdown hook only disconnects.
final class Run {
  private static final long DISCONNECT_SECONDS = 2;

  /// The work that a command does once it is connected. Returns the exit code.
  interface Work {
    int run(Link link) throws InterruptedException;
  }

  private final ConnectOptions options;
  private final Explanation explanation;
  private final Reconnection reconnection;
  private final Link link;

  Run(ConnectOptions options, boolean reconnect, Consumer<Message> onMessage) {
    this.options = options;
    explanation = options.explanation();
    reconnection = new Reconnection(reconnect, explanation, this::printError);
    link = options.open(reconnection, onMessage);
  }

  Link link() {
    return link;
  }

  void printError(String message) {
    if (!options.quiet) {
      System.err.println(Printable.escaped(message));
    }
  }

  int execute(Work work) throws InterruptedException {
    var hook = new Thread(this::endBySignal, "relais-client-end");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      await(link.connect());
      debug("Connected.");
      var code = work.run(link);
      disconnect();
      return code;
    } catch (MqttClientException failure) {
      printError("Error: " + failure.getMessage());
      disconnect();
      return failure.exitCode();
    } finally {
      removeHook(hook);
    }
  }

  /// Waits for a response from the server, and throws if the connection is lost first.
  <T> T await(CompletableFuture<T> response) throws InterruptedException {
    try {
      CompletableFuture.anyOf(response, reconnection.lost()).get();
      return response.join();
    } catch (ExecutionException | CompletionException e) {
      var cause = e.getCause();
      throw explanation.of(cause == null ? e : cause);
    }
  }

  /// @throws MqttClientException if the connection was lost permanently
  void checkAlive() throws InterruptedException {
    if (reconnection.lost().isDone()) {
      await(reconnection.lost());
    }
  }

  MqttClientException explain(Throwable cause) {
    return explanation.of(cause);
  }

  /// Like [#await], but with a timeout in seconds. A timeout of 0 waits forever.
  ///
  /// @throws MqttClientException with the timeout exit code if the timeout expires
  <T> T await(CompletableFuture<T> response, int seconds) throws InterruptedException {
    if (seconds > 0) {
      try {
        CompletableFuture.anyOf(response, reconnection.lost()).get(seconds, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        throw new MqttClientException(
            MqttClientException.TIMED_OUT, "Timed out after " + seconds + " s.");
      } catch (ExecutionException e) {
        debug("The wait ended: " + e.getMessage());
      }
    }
    return await(response);
  }

  void debug(String message) {
    if (options.debug) {
      System.err.println(Printable.escaped(message));
    }
  }

  private void disconnect() throws InterruptedException {
    try {
      link.disconnect().get(DISCONNECT_SECONDS, TimeUnit.SECONDS);
      debug("Disconnected.");
    } catch (ExecutionException | TimeoutException e) {
      debug("Already disconnected: " + e.getMessage());
    }
  }

  private void endBySignal() {
    try {
      disconnect();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    System.out.flush();
    // Exit with 0. After a signal, the JVM would otherwise exit with 128 plus the signal number.
    Runtime.getRuntime().halt(0);
  }

  private void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      debug("Ended by a signal: " + e.getMessage());
    }
  }
}
