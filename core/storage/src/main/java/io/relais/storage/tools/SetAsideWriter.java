package io.relais.storage.tools;

import io.relais.storage.Keys;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Writes;
import java.util.HashMap;
import java.util.Map;

/// The part of a [StoreWriter] that writes set-aside messages, and derives their lists.
///
/// Owner: one thread.
final class SetAsideWriter {
  private final Writes writes;
  private final Map<String, SetAsideList> lists = new HashMap<>();
  private final ByteWriter key = new ByteWriter(64);
  private final ByteWriter value = new ByteWriter(4096);

  SetAsideWriter(Writes writes) {
    this.writes = writes;
  }

  void add(StoredItem.SetAside item) throws InvalidItemException {
    SetAsideMessage message = item.message();
    SetAsideList before = lists.get(item.destination());
    if (before != null && message.id() < before.next()) {
      throw new InvalidItemException(
          "the set-aside messages of '%s' must have ascending IDs, but %d follows %d"
              .formatted(item.destination(), message.id(), before.next() - 1));
    }
    message.write(value.clear());
    writes.put(Keys.setAside(key, item.destination(), message.id()), value);
    lists.put(
        item.destination(),
        new SetAsideList(
            item.destination(),
            item.mountPoint(),
            before == null ? message.id() : before.first(),
            message.id() + 1,
            (before == null ? 0 : before.messages()) + 1,
            (before == null ? 0 : before.bytes()) + SetAsideList.bytesOf(value.length()),
            message.reason(),
            SetAsideList.Request.NONE));
  }

  void end() {
    for (SetAsideList list : lists.values()) {
      list.write(value.clear());
      writes.put(Keys.text(key, Keys.SET_ASIDE_LIST, list.destination()), value);
    }
  }
}
