package io.relais.broker.device;

import io.relais.broker.access.Client;
import io.relais.broker.trace.Timeline;
import io.relais.protocol.PacketText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a loop remembers about client IDs: ended connections, refusals, and a sample of messages.
///
/// Its tables do not share their memory. So refused clients cannot push out accepted ones,
/// anonymous clients cannot push out users, and messages cannot push out devices that have left.
///
/// Owner: the loop. Limits: the bytes of each table, and the samples in each second.
public final class DeviceMemory {
  /// Stands for all refused clients that left the choice of their ID to the broker.
  private static final String UNNAMED = "(no client ID)";

  static final int PAYLOAD_BYTES_MAX = 512;
  static final int VALUES_EACH_SECOND = 250;
  private static final int DETAIL_CHARS_MAX = 512;
  private static final int REFUSALS_EACH_SECOND = 50;
  private static final long TABLE_BYTES_OF_NODE_MAX = 8 << 20;

  /// Adding a sample to a table touches much memory, which is cheaper for many samples at once.
  private static final int PENDING_SAMPLES_MAX = 64;

  private record Sample(Client client, DeviceFacts.Value value) {}

  private final List<Sample> pending = new ArrayList<>();
  private final FairTable refusedLogins;
  private final FairTable userVisits;
  private final FairTable userMessages;
  private final FairTable anonymousVisits;
  private final FairTable anonymousMessages;
  private final List<FairTable> tables;
  private int valuesLeft = VALUES_EACH_SECOND;
  private int refusalsLeft = REFUSALS_EACH_SECOND;

  public DeviceMemory(long heapBytes, int loops) {
    long bytes = Math.min(heapBytes / 160, TABLE_BYTES_OF_NODE_MAX) / loops;
    refusedLogins = new FairTable(bytes);
    userVisits = new FairTable(bytes);
    userMessages = new FairTable(bytes);
    anonymousVisits = new FairTable(bytes);
    anonymousMessages = new FairTable(bytes);
    tables = List.of(refusedLogins, userVisits, userMessages, anonymousVisits, anonymousMessages);
  }

  public void onSecond() {
    valuesLeft = VALUES_EACH_SECOND;
    refusalsLeft = REFUSALS_EACH_SECOND;
  }

  /// Keeps no user name, because it may be a token or a password in the wrong field.
  public void onRefusedLogin(
      Client client, long nowMillis, String reason, @Nullable String detail) {
    String id = client.clientId().isEmpty() ? UNNAMED : Timeline.shortened(client.clientId());
    refusedLogins.add(
        client.network(),
        new DeviceFacts(
            id, List.of(), List.of(), refusal(client, nowMillis, null, reason, detail), null));
  }

  /// @param isQuiet whether the client publishes little. Half of the samples are reserved for those
  public boolean wantsValue(boolean isQuiet) {
    return valuesLeft > (isQuiet ? 0 : VALUES_EACH_SECOND / 2);
  }

  /// @param array contains the payload
  public void onValue(
      Client client, long nowMillis, String topic, byte[] array, int start, int length) {
    valuesLeft--;
    int keptBytes = Math.min(length, PAYLOAD_BYTES_MAX);
    while (keptBytes < length
        && keptBytes > PAYLOAD_BYTES_MAX - 3
        && (array[start + keptBytes] & 0xC0) == 0x80) {
      keptBytes--; // text that ends in the middle of a character would look like binary data
    }
    var value =
        new DeviceFacts.Value(
            Timeline.shortened(topic),
            client.username() == null ? null : Timeline.shortened(client.username()),
            nowMillis,
            Arrays.copyOfRange(array, start, start + keptBytes),
            length);
    pending.add(new Sample(client, value));
    if (pending.size() == PENDING_SAMPLES_MAX) {
      addPendingSamples();
    }
  }

  private void addPendingSamples() {
    for (Sample sample : pending) {
      addMessage(sample.client, List.of(sample.value), null);
    }
    pending.clear();
  }

  public boolean wantsRefusedMessage() {
    return refusalsLeft > 0;
  }

  public void onRefusedMessage(
      Client client, long nowMillis, String topic, String reason, String detail) {
    refusalsLeft--;
    addMessage(
        client, List.of(), refusal(client, nowMillis, Timeline.shortened(topic), reason, detail));
  }

  private void addMessage(
      Client client, List<DeviceFacts.Value> values, DeviceFacts.@Nullable Refusal refusal) {
    FairTable table = client.username() == null ? anonymousMessages : userMessages;
    table.add(
        client.network(), new DeviceFacts(client.clientId(), List.of(), values, null, refusal));
  }

  private static DeviceFacts.Refusal refusal(
      Client client,
      long nowMillis,
      @Nullable String topic,
      String reason,
      @Nullable String detail) {
    return new DeviceFacts.Refusal(
        nowMillis,
        Client.written(client.address()),
        topic,
        reason,
        detail == null ? null : PacketText.cut(detail, DETAIL_CHARS_MAX));
  }

  public void onLeft(Client client, DeviceFacts.Visit visit) {
    addPendingSamples();
    FairTable table = client.username() == null ? anonymousVisits : userVisits;
    table.add(client.network(), DeviceFacts.of(client.clientId(), visit));
  }

  /// Nobody will use this client ID again. Only a refusal stays, under [#UNNAMED].
  public void onUnnamedLeft(Client client) {
    addPendingSamples();
    FairTable table = client.username() == null ? anonymousMessages : userMessages;
    List<DeviceFacts> facts = table.get(client.clientId()).toList();
    forget(client.clientId());
    for (DeviceFacts part : facts) {
      if (part.refusedMessage() != null) {
        table.add(
            client.network(),
            new DeviceFacts(UNNAMED, List.of(), List.of(), null, part.refusedMessage()));
      }
    }
  }

  public void forget(String clientId) {
    addPendingSamples();
    tables.forEach(table -> table.remove(clientId));
  }

  /// There can be several parts for each client ID.
  public List<DeviceFacts> of(List<String> clientIds) {
    addPendingSamples();
    return tables.stream().flatMap(table -> clientIds.stream().flatMap(table::get)).toList();
  }

  /// The same for all client IDs.
  public List<DeviceFacts> all() {
    addPendingSamples();
    List<DeviceFacts> all = new ArrayList<>();
    tables.forEach(table -> table.copyTo(all));
    return all;
  }
}
