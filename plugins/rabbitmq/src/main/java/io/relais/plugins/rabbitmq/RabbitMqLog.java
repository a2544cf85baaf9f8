package io.relais.plugins.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.cluster.log.LogServer;
import io.relais.connectors.Remote;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Stores a cluster's log in a RabbitMQ stream queue. A majority of the queue's replicas confirms
/// each record, but they do not fsync it.
public record RabbitMqLog(Remote remote, String queue) implements LogServer {
  private static final String OFFSET = "x-stream-offset";
  // the prefetch count is low because each record can be large
  private static final int RECORDS_AT_ONCE = 16;

  /// The arguments of a new RabbitMQ stream. Clients cannot delete records from a stream, so it has
  /// a size limit. A node creates a checkpoint after every 256 MiB of log, so this limit leaves
  /// plenty of room. There is no age limit, so that a cluster can stay down indefinitely.
  private static final Map<String, Object> ARGUMENTS =
      Map.of(
          "x-queue-type", "stream",
          "x-max-length-bytes", 4L << 30,
          "x-stream-max-segment-size-bytes", 64L << 20);

  @Override
  public String type() {
    return "rabbitmq";
  }

  @Override
  public boolean isReplicated() {
    return false;
  }

  @Override
  public Duration timeout() {
    return remote.timeout();
  }

  @Override
  public void create() throws IOException {
    var connection = RabbitMq.connect(remote);
    try {
      try {
        connection.createChannel().queueDeclarePassive(queue);
      } catch (IOException missing) {
        // assume that the queue is missing; with any other cause, creating it fails too
        connection.createChannel().queueDeclare(queue, true, false, false, ARGUMENTS);
      }
    } catch (IOException | ShutdownSignalException e) {
      throw RabbitMq.failure(remote, e);
    } finally {
      connection.abort(RabbitMq.CLOSE_MILLIS);
    }
  }

  @Override
  public Connection connect(long from) throws IOException {
    var connection = RabbitMq.connect(remote);
    try {
      return new Link(connection, from);
    } catch (IOException | ShutdownSignalException e) {
      connection.abort(RabbitMq.CLOSE_MILLIS);
      IOException failure = RabbitMq.failure(remote, e);
      throw String.valueOf(failure.getMessage()).contains("NOT_FOUND - no queue")
          ? missing()
          : failure;
    }
  }

  @Override
  public String toString() {
    return "the queue %s at %s".formatted(queue, remote.url());
  }

  private final class Link implements Connection {
    private final com.rabbitmq.client.Connection connection;
    private final Channel reading;
    private final Channel writing;
    private final LinkedBlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
    private volatile boolean isGone;

    /// Starts consuming at the given offset. Only a stream accepts an offset, so this also verifies
    /// the queue type.
    Link(com.rabbitmq.client.Connection connection, long from) throws IOException {
      this.connection = connection;
      writing = connection.createChannel();
      writing.confirmSelect();
      writing.addReturnListener(unused -> isGone = true);
      reading = connection.createChannel();
      reading.basicQos(RECORDS_AT_ONCE);
      reading.basicConsume(
          queue,
          false,
          Map.of(OFFSET, from),
          (unused, delivery) -> arrived.add(delivery),
          unused -> isGone = true);
    }

    @Override
    public void append(byte[] record) throws IOException, InterruptedException {
      try {
        writing.basicPublish("", queue, true, MessageProperties.MINIMAL_PERSISTENT_BASIC, record);
        if (!writing.waitForConfirms(remote.timeoutMillis())) {
          throw new IOException("the server has refused a record");
        }
      } catch (TimeoutException e) {
        throw new IOException(
            remote.url()
                + ": no publisher confirm received. The server may be short of memory or disk space",
            e);
      } catch (IOException | ShutdownSignalException e) {
        throw RabbitMq.failure(remote, e);
      }
      requireQueue();
    }

    @Override
    public List<Stored> read() throws IOException, InterruptedException {
      requireQueue();
      List<Delivery> all = new ArrayList<>();
      Delivery first = arrived.poll(READ_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      try {
        if (first != null) {
          all.add(first);
          arrived.drainTo(all);
          reading.basicAck(all.getLast().getEnvelope().getDeliveryTag(), true);
        } else if (!reading.isOpen()) {
          throw RabbitMq.failure(remote, reading.getCloseReason());
        }
      } catch (ShutdownSignalException e) {
        throw RabbitMq.failure(remote, e);
      }
      List<Stored> records = new ArrayList<>();
      for (Delivery delivery : all) {
        Map<String, Object> headers = delivery.getProperties().getHeaders();
        if (headers == null || !(headers.get(OFFSET) instanceof Long index)) {
          throw new IOException(RabbitMqLog.this + " is not a stream");
        }
        records.add(new Stored(index, delivery.getBody()));
      }
      return records;
    }

    private void requireQueue() throws IOException {
      if (isGone) {
        throw new IOException(RabbitMqLog.this + " was deleted, or is not available");
      }
    }

    /// Does nothing, because the server deletes old records when the stream reaches its size limit.
    @Override
    public void deleteBefore(long index) {}

    /// Closes the connection on another thread, because closing blocks while a write is waiting for
    /// a server that does not read.
    @Override
    public void close() {
      Threads.light().start(() -> connection.abort(RabbitMq.CLOSE_MILLIS));
    }
  }
}
