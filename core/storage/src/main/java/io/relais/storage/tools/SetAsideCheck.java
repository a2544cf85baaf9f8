package io.relais.storage.tools;

import static io.relais.storage.tools.CheckedTables.require;
import static io.relais.storage.tools.CheckedTables.whole;

import io.relais.storage.Keys;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.table.ByteReader;
import java.util.HashMap;
import java.util.Map;

/// Checks that each list of set-aside messages agrees with the records of its messages.
///
/// Owner: one thread, while nothing is written.
final class SetAsideCheck {
  private static final class Seen {
    final SetAsideList list;
    long messages;
    long bytes;

    Seen(SetAsideList list) {
      this.list = list;
    }
  }

  private final CheckedTables tables;
  private final Map<String, Seen> lists = new HashMap<>();

  SetAsideCheck(CheckedTables tables) {
    this.tables = tables;
  }

  void run() {
    tables.each(Keys.SET_ASIDE_LIST, "set-aside list", this::list);
    tables.each(Keys.SET_ASIDE, "set-aside message", this::message);
    for (Seen seen : lists.values()) {
      tables.expect(
          "set-aside list '" + seen.list.destination() + "'",
          seen.messages == seen.list.messages() && seen.bytes == seen.list.bytes(),
          "it should have %d messages with %d bytes, but has %d with %d",
          seen.list.messages(),
          seen.list.bytes(),
          seen.messages,
          seen.bytes);
    }
  }

  private void list(byte[] at, byte[] value) {
    String destination = CheckedTables.text(at);
    lists.put(
        destination,
        new Seen(whole(new ByteReader(value), from -> SetAsideList.read(destination, from))));
  }

  private void message(byte[] at, byte[] value) {
    var key = new ByteReader(at, 1);
    Seen seen = lists.get(key.string());
    long id = whole(key, ByteReader::u8);
    whole(new ByteReader(value), from -> SetAsideMessage.read(id, from));
    require(seen != null, "its list does not exist");
    if (seen != null) {
      seen.bytes += SetAsideList.bytesOf(value.length);
      boolean isFirst = seen.messages++ == 0;
      require(
          id < seen.list.next() && (!isFirst || id == seen.list.first()),
          "its list should have the IDs from %d to %d",
          seen.list.first(),
          seen.list.next() - 1);
    }
  }
}
