package io.relais.features.webhooks;

import io.relais.storage.Message;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A backlog with small pages. Like the store, it returns new objects for each read.
final class FakeBacklog implements Backlog {
  private static final int PAGE_MESSAGES = 7;

  final List<SetAsideMessage> setAside = new ArrayList<>();
  boolean hasRoom = true;
  long finishedBelow;
  boolean isOnDuty = true;
  boolean isReadable = true;
  private final List<String> topics = new ArrayList<>();

  void add(String topic) {
    topics.add(topic);
  }

  @Override
  public boolean isRecording(String filter) {
    return true;
  }

  @Override
  public @Nullable Waiting waiting() {
    return isOnDuty ? new Waiting(1, finishedBelow, topics.size()) : null;
  }

  @Override
  public List<StreamBlock.Entry> read(long stream, long from) {
    if (!isReadable || from < finishedBelow) {
      return List.of();
    }
    return LongStream.range(from, Math.min(topics.size(), from + PAGE_MESSAGES))
        .mapToObj(
            offset ->
                new StreamBlock.Entry(
                    offset, 0, Message.of(topics.get((int) offset), new byte[0], 1, false)))
        .toList();
  }

  @Override
  public void setAside(List<SetAsideMessage> events) throws IOException {
    if (!hasRoom) {
      throw new IOException("no room");
    }
    setAside.addAll(events);
  }

  @Override
  public void finishBelow(long stream, long offset) {
    finishedBelow = offset;
  }
}
