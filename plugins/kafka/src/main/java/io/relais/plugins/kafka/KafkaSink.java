package io.relais.plugins.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Receipts;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.SinkRecord;
import io.relais.spi.toolkit.Template;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes to Kafka, and waits for all in-sync replicas.
///
/// Owner: its follower's thread. Limits: buffers at most [#BUFFER_BYTES], which is also the maximum
/// size of a record.
final class KafkaSink implements Sink {
  private static final int BUFFER_BYTES = 16 << 20;

  /// The maximum size of a normal request. Kafka closes the connection if a request exceeds its
  /// limit, so requests are kept small, and a larger record is sent on its own.
  private static final int REQUEST_BYTES = 128 << 10;

  private static final int RECORD_OVERHEAD_BYTES = 256;
  private static final int HANG_UPS_MAX = 3;

  /// The header that carries the arrival time in milliseconds, if Kafka has refused that time as
  /// the record's timestamp.
  private static final String TIME = "relais-time";

  private record Pending(SinkRecord record, Future<RecordMetadata> answer) {}

  private final Receipts<SinkRecord> receipts = new Receipts<>(SinkRecord::id);

  private final KafkaSinkSettings settings;
  private final InstantSource clock;
  private final Template key;
  private final @Nullable Template partition;
  private @Nullable KafkaProducer<byte[], byte[]> producer;

  /// The producer for large records. It does not retry, so that a closed connection is reported as
  /// such and not as a timeout.
  private @Nullable KafkaProducer<byte[], byte[]> producerOfLarge;

  // State of the current batch.
  private int partitions;
  private boolean keepsTime;

  KafkaSink(KafkaSinkSettings settings, InstantSource clock) {
    this.clock = clock;
    this.settings = settings;
    this.key = new Template(settings.key());
    this.partition = settings.partition() == null ? null : new Template(settings.partition());
  }

  @Override
  public boolean needsPoints() {
    return settings.format() == RecordFormat.POINT;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    keepsTime = true;
    settings.format().write(batch, receipts, this::send, rejections);
  }

  private void send(List<SinkRecord> all) throws IOException, InterruptedException {
    try {
      partitions = producer().partitionsFor(settings.topic()).size();
      // Send the oldest record first and on its own, to find out whether Kafka accepts its
      // timestamp. If Kafka refused several old records in one request, newer records would be
      // stored before the old ones are retried.
      sendAlone(all.getFirst());
      List<Pending> pending = new ArrayList<>();
      for (SinkRecord sinkRecord : all.subList(1, all.size())) {
        ProducerRecord<byte[], byte[]> record = record(sinkRecord);
        if (isLarge(sinkRecord, record)) {
          await(pending);
          sendAlone(sinkRecord);
          continue;
        }
        pending.add(new Pending(sinkRecord, producer().send(record)));
        if (pending.getLast().answer.isDone()) {
          // fail early: after a timeout, each further record would block just as long
          await(pending);
        }
      }
      await(pending);
    } catch (ExecutionException | KafkaException e) {
      close();
      throw settings.kafka().url().failure(e);
    }
  }

  private static boolean isLarge(SinkRecord sinkRecord, ProducerRecord<byte[], byte[]> record) {
    return sinkRecord.bytes() + record.key().length + RECORD_OVERHEAD_BYTES > REQUEST_BYTES;
  }

  /// Waits for the pending records, and retries each refused record on its own, because one invalid
  /// record makes Kafka refuse its neighbors too.
  private void await(List<Pending> pending)
      throws IOException, ExecutionException, InterruptedException {
    List<SinkRecord> again = new ArrayList<>();
    ExecutionException outage = null;
    for (Pending sent : pending) {
      try {
        sent.answer.get();
        receipts.onStored(sent.record);
      } catch (ExecutionException e) {
        again.add(sent.record);
        outage = e.getCause() instanceof RetriableException ? e : outage;
      }
    }
    pending.clear();
    if (outage != null) {
      throw outage;
    }
    for (SinkRecord refused : again) {
      sendAlone(refused);
    }
  }

  private void sendAlone(SinkRecord sinkRecord)
      throws IOException, ExecutionException, InterruptedException {
    for (int hangUps = 0; hangUps < HANG_UPS_MAX; ) {
      ProducerRecord<byte[], byte[]> record = record(sinkRecord);
      boolean isLarge = isLarge(sinkRecord, record);
      try {
        KafkaProducer<byte[], byte[]> open = isLarge ? producerOfLarge() : producer();
        Future<RecordMetadata> answer = open.send(record);
        open.flush();
        answer.get();
        receipts.onStored(sinkRecord);
        return;
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case InvalidTimestampException unused when keepsTime -> keepsTime = false;
          case NetworkException unused when isLarge -> hangUps++;
          case RecordTooLargeException unused -> {
            refuseSize(sinkRecord, "max.message.bytes of the topic, at most 16 MiB");
            return;
          }
          case RecordBatchTooLargeException unused -> {
            refuseSize(sinkRecord, "max.message.bytes of the topic, at most 16 MiB");
            return;
          }
          case InvalidRecordException unused -> {
            receipts.onRefused(sinkRecord, "Kafka: " + e.getMessage());
            return;
          }
          case PolicyViolationException unused -> {
            receipts.onRefused(sinkRecord, "Kafka: " + e.getMessage());
            return;
          }
          case null, default -> throw e;
        }
      }
    }
    refuseSize(sinkRecord, "it closes the connection; see socket.request.max.bytes");
  }

  private void refuseSize(SinkRecord sinkRecord, String limit) {
    receipts.onRefused(
        sinkRecord,
        "A record of %d bytes is too large for Kafka (%s)"
            .formatted(sinkRecord.body().length, limit));
  }

  private KafkaProducer<byte[], byte[]> producer() throws IOException {
    if (producer == null) {
      producer = open(REQUEST_BYTES, true);
    }
    return producer;
  }

  private KafkaProducer<byte[], byte[]> producerOfLarge() throws IOException {
    if (producerOfLarge == null) {
      producerOfLarge = open(BUFFER_BYTES, false);
    }
    return producerOfLarge;
  }

  private KafkaProducer<byte[], byte[]> open(int requestBytes, boolean retries) throws IOException {
    int timeout = settings.kafka().timeoutMillis();
    Map<String, Object> all = new HashMap<>();
    all.put("acks", "all");
    all.put(
        // with retries, the producer is idempotent by default
        "retries", retries ? Integer.MAX_VALUE : 0);
    if (!retries) {
      all.put("enable.idempotence", false);
    }
    all.put("linger.ms", 5);
    all.put("delivery.timeout.ms", timeout + 5);
    all.put("max.block.ms", timeout);
    all.put("buffer.memory", BUFFER_BYTES);
    all.put("max.request.size", requestBytes);
    return settings.kafka().producer(all);
  }

  private ProducerRecord<byte[], byte[]> record(SinkRecord sinkRecord) {
    var record =
        new ProducerRecord<>(
            settings.topic(),
            partition == null ? null : partition(partition.fill(sinkRecord::value), partitions),
            keepsTime ? sinkRecord.timeMillis() : clock.millis(),
            key.fill(sinkRecord::value).getBytes(UTF_8),
            sinkRecord.body());
    sinkRecord
        .headers()
        .forEach(header -> record.headers().add(header.name(), header.value().getBytes(UTF_8)));
    if (!keepsTime) {
      record.headers().add(TIME, Long.toString(sinkRecord.timeMillis()).getBytes(UTF_8));
    }
    return record;
  }

  /// A number selects the partition directly. Any other string gets the partition that Kafka would
  /// choose if the string were the key.
  private static Integer partition(String value, int partitions) {
    boolean isNumber =
        !value.isEmpty()
            && value.length() < 10
            && value.chars().allMatch(c -> c >= '0' && c <= '9');
    return (isNumber
            ? Integer.parseInt(value)
            : Utils.toPositive(Utils.murmur2(value.getBytes(UTF_8))))
        % partitions;
  }

  @Override
  public void close() {
    Stream.of(producer, producerOfLarge)
        .filter(Objects::nonNull)
        .forEach(openProducer -> Kafka.closeUninterrupted(() -> openProducer.close(Duration.ZERO)));
    producer = null;
    producerOfLarge = null;
  }
}
