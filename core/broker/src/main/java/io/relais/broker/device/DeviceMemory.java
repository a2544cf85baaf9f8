package io.relais.broker.device;

import io.relais.broker.access.Client;
import io.relais.broker.trace.Timeline;
import io.relais.protocol.PacketText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds what a loop remembers about client IDs: ended connections, refusals, and a sample of
/// messages.
///
/// Refused logins, ended connections and messages are kept in separate tables, and the last two are
/// split into anonymous and authenticated clients. Each table has its own memory budget, so one
/// kind of entry cannot evict another. For example, a flood of refused logins cannot evict what is
/// known about accepted clients.
///
/// Owner: the loop. Limits: the size of each table in bytes, and the number of samples per second.
public final class DeviceMemory {
  /// The placeholder ID for all refused clients that sent an empty client ID.
  private static final String UNNAMED = "(no client ID)";

  static final int PAYLOAD_BYTES_MAX = 512;
  static final int VALUES_PER_SECOND = 250;
  private static final int DETAIL_CHARS_MAX = 512;
  private static final int REFUSALS_PER_SECOND = 50;
  private static final long NODE_TABLE_BYTES_MAX = 8 << 20;

  /// Sampled messages are added to the tables in batches of this size. An insertion accesses many
  /// memory locations, so consecutive insertions are cheaper than scattered ones.
  private static final int PENDING_SAMPLES_MAX = 64;

  private record Sample(Client client, DeviceFacts.Value value) {}

  private final List<Sample> pending = new ArrayList<>();
  private final FairTable refusedLogins;
  private final FairTable userVisits;
  private final FairTable userMessages;
  private final FairTable anonymousVisits;
  private final FairTable anonymousMessages;
  private final List<FairTable> tables;
  private final FairTable unnamedMessages; // of clients whose generated ID is forgotten
  private int valuesLeft = VALUES_PER_SECOND;
  private int refusalsLeft = REFUSALS_PER_SECOND;

  public DeviceMemory(long heapBytes, int loops) {
    long bytes = Math.min(heapBytes / 160, NODE_TABLE_BYTES_MAX) / loops;
    refusedLogins = new FairTable(bytes);
    userVisits = new FairTable(bytes);
    userMessages = new FairTable(bytes);
    anonymousVisits = new FairTable(bytes);
    anonymousMessages = new FairTable(bytes);
    unnamedMessages = new FairTable(bytes / 8);
    tables = List.of(refusedLogins, userVisits, userMessages, anonymousVisits, anonymousMessages);
  }

  public void onSecond() {
    valuesLeft = VALUES_PER_SECOND;
    refusalsLeft = REFUSALS_PER_SECOND;
  }

  /// Records a refused login. The user name is not kept, because it may be a token, or a password
  /// that was entered in the wrong field.
  public void onRefusedLogin(
      Client client, long nowMillis, String reason, @Nullable String detail) {
    String id = client.clientId().isEmpty() ? UNNAMED : Timeline.shortened(client.clientId());
    refusedLogins.add(
        client.network(),
        new DeviceFacts(
            id, List.of(), List.of(), refusal(client, nowMillis, null, reason, detail), null));
  }

  /// Whether the limit per second allows sampling another message.
  ///
  /// @param isQuiet whether the client rarely publishes. Half of the limit is reserved for such
  ///   clients
  public boolean wantsValue(boolean isQuiet) {
    return valuesLeft > (isQuiet ? 0 : VALUES_PER_SECOND / 2);
  }

  /// @param array the array that contains the payload
  public void onValue(
      Client client, long nowMillis, String topic, byte[] array, int start, int length) {
    valuesLeft--;
    int keptBytes = Math.min(length, PAYLOAD_BYTES_MAX);
    while (keptBytes < length
        && keptBytes > PAYLOAD_BYTES_MAX - 3
        && (array[start + keptBytes] & 0xC0) == 0x80) {
      // truncate at a UTF-8 character boundary, or a text payload would look like binary data
      keptBytes--;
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
        detail == null ? null : PacketText.cut(detail, DETAIL_CHARS_MAX),
        client.listener());
  }

  public void onLeft(Client client, DeviceFacts.Visit visit) {
    addPendingSamples();
    FairTable table = client.username() == null ? anonymousVisits : userVisits;
    table.add(client.network(), DeviceFacts.of(client.clientId(), visit));
  }

  /// Forgets a client ID that the broker generated, because it will never be used again. If one of
  /// the client's messages was refused, the record of that refusal is kept under the placeholder ID
  /// [#UNNAMED]. Its sampled messages are kept only for [#samples].
  public void onUnnamedLeft(Client client) {
    addPendingSamples();
    FairTable table = client.username() == null ? anonymousMessages : userMessages;
    List<DeviceFacts> facts = table.get(client.clientId()).toList();
    forget(client.clientId());
    for (DeviceFacts part : facts) {
      if (!part.values().isEmpty()) {
        unnamedMessages.add(
            client.network(), new DeviceFacts(UNNAMED, List.of(), part.values(), null, null));
      }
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

  /// Returns the facts about these client IDs. There can be several partial records for each ID.
  public List<DeviceFacts> of(List<String> clientIds) {
    addPendingSamples();
    return tables.stream().flatMap(table -> clientIds.stream().flatMap(table::get)).toList();
  }

  /// Returns the records that have sampled messages, including those of departed clients with a
  /// generated ID.
  public List<DeviceFacts> samples() {
    addPendingSamples();
    List<DeviceFacts> all = new ArrayList<>();
    List.of(userMessages, anonymousMessages, unnamedMessages).forEach(table -> table.copyTo(all));
    return all;
  }

  /// Like [#of], but for all client IDs.
  public List<DeviceFacts> all() {
    addPendingSamples();
    List<DeviceFacts> all = new ArrayList<>();
    tables.forEach(table -> table.copyTo(all));
    return all;
  }
}
