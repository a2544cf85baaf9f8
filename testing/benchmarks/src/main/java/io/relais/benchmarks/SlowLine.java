package io.relais.benchmarks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// A TCP proxy on loopback that delays all data in both directions.
final class SlowLine implements AutoCloseable {
  private record Chunk(byte[] bytes, long dueNanos) {}

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS_MAX = 4_096;

  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Duration delay;

  SlowLine(int targetPort, Duration delay) throws IOException {
    this.delay = delay;
    start(
        () -> {
          while (!server.isClosed()) {
            Socket near = server.accept();
            var far = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            forward(near, far);
            forward(far, near);
          }
        });
  }

  int port() {
    return server.getLocalPort();
  }

  private void forward(Socket from, Socket to) throws SocketException {
    to.setTcpNoDelay(true);
    BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);
    start(
        () -> {
          var buffer = new byte[CHUNK_BYTES];
          for (int count = 1; count > 0; ) {
            count = Math.max(0, from.getInputStream().read(buffer));
            chunks.put(
                new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + delay.toNanos()));
          }
        });
    start(
        () -> {
          try (to) {
            for (Chunk chunk = chunks.take(); chunk.bytes.length > 0; chunk = chunks.take()) {
              TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
              to.getOutputStream().write(chunk.bytes);
            }
          }
        });
  }

  private static void start(Work work) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                work.run();
              } catch (SocketException closed) {
                // The trial has ended, and has stopped the broker or this line.
              } catch (IOException | InterruptedException e) {
                System.err.println("The slow line has failed: " + e);
              }
            });
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
