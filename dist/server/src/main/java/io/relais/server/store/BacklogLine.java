package io.relais.server.store;

import io.relais.storage.OffsetRanges;
import io.relais.storage.tools.InvalidItemException;
import io.relais.storage.tools.StoredItem;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The fields of an [ItemLine] with the type `backlog`.
final class BacklogLine {
  private BacklogLine() {}

  static void write(ObjectNode to, StoredItem.Backlog backlog) {
    to.put("id", backlog.id()).put("name", backlog.name()).put("filter", backlog.filter());
    to.put("first", backlog.first()).put("next", backlog.next());
    write(to.putArray("gaps"), backlog.gaps());
    ArrayNode followers = to.putArray("followers");
    for (StoredItem.Follower follower : backlog.followers()) {
      ObjectNode object =
          followers.addObject().put("name", follower.name()).put("offset", follower.offset());
      follower.nodes().forEach(object.putArray("nodes")::add);
      write(object.putArray("skipped"), follower.skipped());
    }
  }

  private static void write(ArrayNode to, OffsetRanges offsets) {
    for (OffsetRanges.Range range : offsets.ranges()) {
      ObjectNode object = to.addObject().put("from", range.from());
      if (range.below() != OffsetRanges.OPEN) {
        object.put("below", range.below());
      }
    }
  }

  static StoredItem.Backlog read(Fields from) throws InvalidItemException {
    List<StoredItem.Follower> followers = new ArrayList<>();
    for (Fields follower : from.objects("followers")) {
      followers.add(
          new StoredItem.Follower(
              follower.text("name"),
              follower.number("offset", 0),
              follower.strings("nodes"),
              offsets(follower.objects("skipped"))));
      follower.end();
    }
    return new StoredItem.Backlog(
        from.number("id", 1),
        from.text("name"),
        from.text("filter"),
        from.number("first", 0),
        from.number("next", 0),
        offsets(from.objects("gaps")),
        followers);
  }

  private static OffsetRanges offsets(List<Fields> objects) throws InvalidItemException {
    List<OffsetRanges.Range> ranges = new ArrayList<>();
    for (Fields range : objects) {
      ranges.add(
          new OffsetRanges.Range(
              range.number("from", 0), range.numberOr("below", OffsetRanges.OPEN)));
      range.end();
    }
    return new OffsetRanges(List.copyOf(ranges));
  }
}
