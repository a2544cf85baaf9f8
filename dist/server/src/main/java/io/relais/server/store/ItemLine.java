package io.relais.server.store;

import io.relais.broker.access.Groups;
import io.relais.broker.access.Passwords;
import io.relais.formats.PayloadText;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.SessionRights;
import io.relais.storage.SessionUser;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StoredSubscription;
import io.relais.storage.tools.InvalidItemException;
import io.relais.storage.tools.StoredItem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a [StoredItem] to and from one line of JSON: an object whose `type` field gives the
/// kind of item. docs/store.md lists the fields of each kind. Limits: [#LINE_MAX] characters per
/// line.
public final class ItemLine {
  /// The maximum length of a line: enough for the largest payload in Base64, plus the other fields.
  public static final int LINE_MAX = 512 << 20;

  private static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(LINE_MAX).build())
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private ItemLine() {}

  // ---- writing

  /// @param version the Relais version, which is written to the header
  public static String write(StoredItem item, String version) {
    ObjectNode to = JSON.createObjectNode();
    switch (item) {
      case StoredItem.Header h ->
          to.put("type", "header")
              .put("format", h.format())
              .put("version", version)
              .put("position", h.position())
              .put("logTimeMillis", h.logTimeMillis())
              .put("wallMillis", h.wallMillis())
              .put("lastNumber", h.lastNumber());
      case StoredItem.Node n ->
          to.put("type", "node").put("node", n.node()).put("incarnation", n.incarnation());
      case StoredItem.User u -> {
        to.put("type", "user").put("username", u.username()).put("passwordHash", u.passwordHash());
        if (!u.groups().isEmpty()) {
          u.groups().forEach(to.putArray("groups")::add);
        }
      }
      case StoredItem.Document d ->
          to.put("type", "document")
              .put("collection", d.collection())
              .put("id", d.id())
              .put("content", d.content());
      case StoredItem.PooledMessage m -> {
        to.put("type", "message").put("id", m.id());
        message(to, m.message());
      }
      case StoredItem.Session s -> session(to, s);
      case StoredItem.WillTopic t ->
          to.put("type", "will-topic")
              .put("name", t.name())
              .put("publishedMillis", t.publishedMillis());
      case StoredItem.Group g -> {
        to.put("type", "group").put("filter", g.filter().text());
        bounds(to, g.queue());
        if (g.paused()) {
          to.put("paused", true);
        }
      }
      case StoredItem.Entry e -> entry(to, e);
      case StoredItem.Retained r -> retained(to, r);
      case StoredItem.Delayed d -> {
        to.put("type", "delayed").put("number", d.number()).put("dueAtMillis", d.dueAtMillis());
        message(to, d.message());
      }
      case StoredItem.Stream s -> {
        to.put("type", "stream")
            .put("id", s.id())
            .put("name", s.name())
            .put("filter", s.filter())
            .put("first", s.first());
        s.nodes().forEach(to.putArray("nodes")::add);
      }
      case StoredItem.Backlog b -> BacklogLine.write(to.put("type", "backlog"), b);
      case StoredItem.Recorded r -> {
        to.put("type", "recorded")
            .put("storedAtMillis", r.storedAtMillis())
            .put("arrivalMillis", r.arrivalMillis());
        message(to, r.message());
      }
      case StoredItem.SetAside s -> setAside(to, s);
      case StoredItem.Exclusive e -> {
        to.put("type", "exclusive").put("filter", e.filter()).put("clientId", e.clientId());
        if (e.node() != null) {
          to.put("node", e.node()).put("incarnation", e.incarnation());
        }
      }
    }
    return JSON.writeValueAsString(to);
  }

  private static void setAside(ObjectNode to, StoredItem.SetAside s) {
    SetAsideMessage message = s.message();
    SetAsideMessage.Origin origin = message.origin();
    to.put("type", "set-aside").put("destination", s.destination()).put("id", message.id());
    to.put("mountPoint", s.mountPoint()).put("atMillis", message.atMillis());
    to.put("reason", message.reason()).put("origin", origin.name());
    to.put("stream", origin.stream()).put("offset", origin.offset());
    to.put("arrivalMillis", origin.arrivalMillis());
    to.put("retryState", Base64.getEncoder().encodeToString(message.retryState()));
    message(to, message.message());
  }

  private static void message(ObjectNode to, Message message) {
    to.put("topic", message.topic());
    bytes(to, message.payload());
    to.put("messageQos", message.qos()).put("messageRetain", message.retain());
    if (message.properties().length > 0) {
      to.put("encodedProperties", Base64.getEncoder().encodeToString(message.properties()));
    }
    if (message.expiresAtMillis() != 0) {
      to.put("expiresAtMillis", message.expiresAtMillis());
    }
    if (message.publisher() != null) {
      to.put("publisher", message.publisher());
    }
  }

  private static void bytes(ObjectNode to, byte[] payload) {
    var text = PayloadText.of(payload);
    to.put("payload", text.value()).put("encoding", text.encoding());
  }

  private static void bounds(ObjectNode to, StoredItem.QueueBounds queue) {
    to.put("queue", queue.queue()).put("head", queue.head()).put("next", queue.next());
  }

  private static void session(ObjectNode to, StoredItem.Session s) {
    to.put("type", "session").put("clientId", s.clientId()).put("persistent", s.persistent());
    bounds(to, s.queue());
    to.put("epoch", s.epoch());
    if (s.owner() != null) {
      to.put("node", s.owner());
    }
    to.put("incarnation", s.incarnation());
    if (s.expirySeconds() == Command.NEVER) {
      to.putNull("expirySeconds");
    } else {
      to.put("expirySeconds", s.expirySeconds());
    }
    to.put("window", s.window()).put("sentBelow", s.sentBelow());
    to.put("deferred", s.deferred()).put("ended", s.ended());
    if (s.will() != null) {
      ObjectNode will = to.putObject("will");
      will.put("delaySeconds", s.will().delaySeconds());
      if (s.will().expirySeconds() >= 0) {
        will.put("expirySeconds", s.will().expirySeconds());
      }
      message(will, s.will().message());
    }
    if (s.willDueMillis() != 0) {
      to.put("willDueMillis", s.willDueMillis());
    }
    if (s.separateCopies()) {
      to.put("separateCopies", true);
    }
    SessionUser user = s.user();
    if (user != null) {
      to.putObject("user")
          .put("name", user.name())
          .put("owner", user.isOwner())
          .put("inFile", user.isInFile());
    }
    SessionRights rights = s.rights();
    if (!rights.equals(SessionRights.NONE)) {
      ObjectNode object = to.putObject("rights");
      object.put("login", rights.login()).put("deniesOthers", rights.deniesOthers());
      rights.rules().forEach(object.putArray("rules")::add);
    }
    scheduled(to, "willAt", s.willAt());
    scheduled(to, "endAt", s.endAt());
    ArrayNode subscriptions = to.putArray("subscriptions");
    for (StoredItem.Subscription subscription : s.subscriptions()) {
      StoredSubscription options = subscription.options();
      ObjectNode written =
          subscriptions
              .addObject()
              .put("filter", options.filter().text())
              .put("qos", options.qos())
              .put("noLocal", options.noLocal())
              .put("retainAsPublished", options.retainAsPublished())
              .put("retainHandling", options.retainHandling())
              .put("id", options.id());
      if (subscription.owedAfter() != null) {
        written.put("owedAfter", subscription.owedAfter());
      }
    }
    ArrayNode received = to.putArray("receivedIds");
    s.receivedIds().forEach(received::add);
  }

  private static void scheduled(ObjectNode to, String name, StoredItem.@Nullable Scheduled at) {
    if (at != null) {
      to.putObject(name).put("atMillis", at.atMillis()).put("number", at.number());
    }
  }

  private static void entry(ObjectNode to, StoredItem.Entry e) {
    to.put("type", "entry").put("queue", e.queue()).put("sequence", e.sequence());
    to.put("qos", e.qos()).put("retain", e.retain());
    if (e.subscriptionIds().length > 0) {
      ArrayNode ids = to.putArray("subscriptionIds");
      for (int id : e.subscriptionIds()) {
        ids.add(id);
      }
    }
    if (e.released()) {
      to.put("released", true);
    }
    if (e.otherPacketId() != 0) {
      to.put("packetId", e.otherPacketId());
    }
    if (e.from() != null) {
      to.put("from", e.from().text());
    }
    if (e.message() == null) {
      to.put("message", e.pooledId());
    } else {
      message(to, e.message());
    }
  }

  private static void retained(ObjectNode to, StoredItem.Retained r) {
    to.put("type", "retained").put("storedAtMillis", r.storedAtMillis());
    if (r.expiryNumber() != 0) {
      to.put("expiryNumber", r.expiryNumber());
    }
    if (r.message() == null) {
      to.put("topic", r.topic()).put("message", r.pooledId());
    } else {
      message(to, r.message());
    }
  }

  // ---- reading

  /// @throws InvalidItemException with a message that says what is wrong and what is expected
  public static StoredItem read(String line) throws InvalidItemException {
    JsonNode parsed;
    try {
      parsed = JSON.readTree(line);
    } catch (JacksonException e) {
      throw new InvalidItemException(
          "column %d: %s; each line must be one JSON object"
              .formatted(
                  e.getLocation() == null ? 0 : e.getLocation().getColumnNr(),
                  firstLine(e.getOriginalMessage())));
    }
    if (!(parsed instanceof ObjectNode object)) {
      throw new InvalidItemException("each line must be one JSON object with a type");
    }
    var from = new Fields(object, "");
    String type = from.text("type");
    StoredItem item =
        switch (type) {
          case "header" -> header(from);
          case "node" -> new StoredItem.Node(from.text("node"), from.number("incarnation", 1));
          case "user" -> user(from);
          case "document" -> document(from);
          case "message" -> new StoredItem.PooledMessage(from.number("id", 1), message(from));
          case "session" -> session(from);
          case "will-topic" ->
              new StoredItem.WillTopic(from.text("name"), from.number("publishedMillis", 1));
          case "group" -> new StoredItem.Group(filter(from), bounds(from), from.is("paused"));
          case "entry" -> entry(from);
          case "retained" -> retained(from);
          case "delayed" ->
              new StoredItem.Delayed(
                  from.number("number", 1), from.number("dueAtMillis", 0), message(from));
          case "stream" ->
              new StoredItem.Stream(
                  from.number("id", 1),
                  from.text("name"),
                  from.text("filter"),
                  from.number("first", 0),
                  from.strings("nodes"));
          case "backlog" -> BacklogLine.read(from);
          case "recorded" ->
              new StoredItem.Recorded(
                  from.number("storedAtMillis", 0), from.number("arrivalMillis", 0), message(from));
          case "set-aside" -> setAside(from);
          case "exclusive" ->
              new StoredItem.Exclusive(
                  from.text("filter"),
                  from.text("clientId"),
                  from.textOrNull("node"),
                  from.numberOr("incarnation", 0));
          default ->
              throw new InvalidItemException(
                  "the type is '%s'; it must be one of header, node, user, document, message, session, group, entry, retained, delayed, exclusive, stream, backlog, recorded, set-aside, will-topic"
                      .formatted(type));
        };
    from.end();
    return item;
  }

  private static String firstLine(String message) {
    int end = message.indexOf('\n');
    return end < 0 ? message : message.substring(0, end);
  }

  private static StoredItem header(Fields from) throws InvalidItemException {
    from.textOrNull("version");
    return new StoredItem.Header(
        from.intInRange("format", 0, Integer.MAX_VALUE),
        from.numberOr("position", 0),
        from.numberOr("logTimeMillis", 0),
        from.numberOr("wallMillis", 0),
        from.numberOr("lastNumber", 0));
  }

  private static StoredItem user(Fields from) throws InvalidItemException {
    String username = from.text("username");
    String hash = from.text("passwordHash");
    if (username.isEmpty() || username.length() > 65_535) {
      throw new InvalidItemException("a username must have 1 to 65535 bytes");
    }
    if (!Passwords.looksLikeHash(hash)) {
      throw new InvalidItemException(
          "the passwordHash of '%s' is not a supported password hash; create a hash with 'relais passwd'"
              .formatted(username));
    }
    List<String> groups = from.strings("groups");
    String groupsProblem = Groups.problem(groups);
    if (groupsProblem != null) {
      throw new InvalidItemException(
          "the groups list of '%s' %s".formatted(username, groupsProblem));
    }
    return new StoredItem.User(username, hash, groups);
  }

  private static StoredItem document(Fields from) throws InvalidItemException {
    String collection = from.text("collection");
    String id = from.text("id");
    if (collection.isEmpty() || id.isEmpty()) {
      throw new InvalidItemException("a document must have a collection and an id");
    }
    return new StoredItem.Document(collection, id, from.text("content"));
  }

  private static StoredItem.QueueBounds bounds(Fields from) throws InvalidItemException {
    return new StoredItem.QueueBounds(
        from.number("queue", 1), from.number("head", 0), from.number("next", 0));
  }

  private static SubscriptionFilter filter(Fields from) throws InvalidItemException {
    return filter(from.text("filter"));
  }

  private static SubscriptionFilter filter(String text) throws InvalidItemException {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new InvalidItemException(
          "'%s' is not a valid topic filter: %s".formatted(text, e.getMessage()));
    }
  }

  private static StoredItem session(Fields from) throws InvalidItemException {
    Fields will = from.objectOrNull("will");
    Command.StoredWill stored = null;
    if (will != null) {
      stored =
          new Command.StoredWill(
              message(will), will.number("delaySeconds", 0), will.numberOr("expirySeconds", -1));
      will.end();
    }
    List<StoredItem.Subscription> subscriptions = new ArrayList<>();
    for (Fields subscription : from.objects("subscriptions")) {
      subscriptions.add(
          new StoredItem.Subscription(
              new StoredSubscription(
                  filter(subscription),
                  subscription.intInRange("qos", 0, 2),
                  subscription.is("noLocal"),
                  subscription.is("retainAsPublished"),
                  subscription.intOrZero("retainHandling", 2),
                  subscription.intOrZero("id", 268_435_455)),
              subscription.textOrNull("owedAfter")));
      subscription.end();
    }
    return new StoredItem.Session(
        from.text("clientId"),
        from.is("persistent"),
        bounds(from),
        from.number("epoch", 1),
        from.textOrNull("node"),
        from.numberOr("incarnation", 0),
        from.numberOr("expirySeconds", Command.NEVER),
        from.intInRange("window", 1, 65_535),
        from.numberOr("sentBelow", 0),
        from.is("deferred"),
        from.is("ended"),
        stored,
        scheduled(from.objectOrNull("willAt")),
        scheduled(from.objectOrNull("endAt")),
        subscriptions,
        from.positiveInts("receivedIds", 65_535),
        from.numberOr("willDueMillis", 0),
        from.is("separateCopies"),
        sessionUser(from.objectOrNull("user")),
        sessionRights(from.objectOrNull("rights")));
  }

  private static SessionRights sessionRights(@Nullable Fields from) throws InvalidItemException {
    if (from == null) {
      return SessionRights.NONE;
    }
    var rights =
        new SessionRights(from.text("login"), from.strings("rules"), from.is("deniesOthers"));
    from.end();
    return rights;
  }

  private static @Nullable SessionUser sessionUser(@Nullable Fields from)
      throws InvalidItemException {
    if (from == null) {
      return null;
    }
    var user = new SessionUser(from.text("name"), from.is("owner"), from.is("inFile"));
    from.end();
    return user;
  }

  private static StoredItem.@Nullable Scheduled scheduled(@Nullable Fields from)
      throws InvalidItemException {
    if (from == null) {
      return null;
    }
    var scheduled = new StoredItem.Scheduled(from.number("atMillis", 0), from.number("number", 1));
    from.end();
    return scheduled;
  }

  private static StoredItem entry(Fields from) throws InvalidItemException {
    String origin = from.textOrNull("from");
    boolean isShared = from.has("message");
    return new StoredItem.Entry(
        from.number("queue", 1),
        from.number("sequence", 0),
        from.intInRange("qos", 1, 2),
        from.is("retain"),
        from.positiveInts("subscriptionIds", 268_435_455).stream()
            .mapToInt(Integer::intValue)
            .toArray(),
        from.is("released"),
        from.intOrZero("packetId", 65_535),
        origin == null ? null : filter(origin),
        isShared ? from.number("message", 1) : 0,
        isShared ? null : message(from));
  }

  private static StoredItem retained(Fields from) throws InvalidItemException {
    boolean isShared = from.has("message");
    return new StoredItem.Retained(
        from.text("topic"),
        from.number("storedAtMillis", 0),
        isShared ? from.number("message", 1) : 0,
        isShared ? null : message(from),
        from.numberOr("expiryNumber", 0));
  }

  private static StoredItem setAside(Fields from) throws InvalidItemException {
    return new StoredItem.SetAside(
        from.text("destination"),
        from.text("mountPoint"),
        new SetAsideMessage(
            from.number("id", 1),
            from.number("atMillis", 0),
            from.text("reason"),
            new SetAsideMessage.Origin(
                from.text("origin"),
                from.number("stream", 0),
                from.number("offset", 0),
                from.number("arrivalMillis", 0)),
            message(from),
            base64(from.text("retryState"), "retryState")));
  }

  private static Message message(Fields from) throws InvalidItemException {
    String topic = from.text("topic");
    String problem = Topics.problemWithName(topic);
    if (problem != null) {
      throw new InvalidItemException("'%s' is not a valid topic: %s".formatted(topic, problem));
    }
    String payload = from.text("payload");
    String encoding = from.textOrNull("encoding");
    byte[] bytes =
        switch (encoding == null ? "text" : encoding) {
          case "text" -> payload.getBytes(StandardCharsets.UTF_8);
          case "base64" -> base64(payload, "payload");
          default ->
              throw new InvalidItemException(
                  "encoding is '%s'; it must be text or base64".formatted(encoding));
        };
    String properties = from.textOrNull("encodedProperties");
    return new Message(
        topic,
        topic.getBytes(StandardCharsets.UTF_8),
        bytes,
        properties == null ? new byte[0] : properties(properties),
        from.intInRange("messageQos", 0, 2),
        from.is("messageRetain"),
        from.numberOr("expiresAtMillis", 0),
        from.textOrNull("publisher"));
  }

  /// Decodes and validates MQTT properties. Validation is needed because the broker trusts the
  /// properties of a stored message and sends them unchecked.
  private static byte[] properties(String text) throws InvalidItemException {
    byte[] encoded = base64(text, "encodedProperties");
    try {
      PacketDecoder.checkForwardable(encoded);
    } catch (MalformedPacket e) {
      throw new InvalidItemException(
          "encodedProperties: %s; it must contain the properties of an MQTT 5.0 PUBLISH, without the length prefix"
              .formatted(e.getMessage()));
    }
    return encoded;
  }

  private static byte[] base64(String text, String name) throws InvalidItemException {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidItemException(name + " is not valid Base64: " + e.getMessage());
    }
  }
}
