package io.relais.features.telemetry.board;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.cluster.Store;
import io.relais.features.telemetry.historyapi.HistoryEndpoints;
import io.relais.node.declared.Declarable;
import io.relais.rest.ApiRouter;
import io.relais.rest.AuditLog;
import io.relais.rest.BearerTokens;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.rest.Times;
import io.relais.rules.history.Query;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The REST endpoints for boards and their read-only links.
///
/// Limits: [#BOARDS_MAX] boards, each with [#TILES_MAX] tiles.
public final class BoardEndpoints {
  static final int BOARDS_MAX = 50;
  private static final int TILES_MAX = 1_000;
  private static final int LIST_MAX = 16;
  private static final String BOARD = "/api/v1/boards/{name}";
  private static final String CURVES_DESCRIPTION =
      "`false` leaves out charts and sparklines, which makes the request cheap enough to repeat every second. Default: `true`";
  private static final String TIME_ZONE_DESCRIPTION =
      "The time zone in which the days of a chart begin, unless its tile has one. Default: UTC";
  static final String START = "start";

  private final DocumentCollection<Board> boards;
  private final DocumentCollection<String> linkHashes; // hash of the link's token, by board name
  private final DocumentCollection<String> choices;
  private final BoardReader reader;
  private final HistoryEndpoints history;
  private final AuditLog audit;
  private final DocumentStore store;
  private final Function<@Nullable Caller, TileDevices> devices;

  public BoardEndpoints(
      Administration broker,
      HistoryEndpoints history,
      Supplier<TileAlarms> alarms,
      Function<@Nullable Caller, TileDevices> devices,
      AuditLog audit,
      long heapBytes,
      Clock clock) {
    this.devices = devices;
    this.history = history;
    store = DocumentStore.of(broker);
    this.audit = audit;
    boards = new DocumentCollection<>(broker, "boards", Board.class);
    linkHashes = new DocumentCollection<>(broker, "board-links", String.class);
    choices = new DocumentCollection<>(broker, "board-choices", String.class);
    reader =
        new BoardReader(
            history::latestReadings,
            new BoardCurves(history::curves, history::flushForBoard, heapBytes, clock),
            alarms,
            clock);
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/boards", Role.VIEWER, "List boards")
        .givesPageOf(Board.class)
        .handler(call -> Pages.of(boards.ids(), call, this::find));
    operations
        .get(BOARD, Role.VIEWER, "Show a board with its values")
        .query("curves", boolean.class, CURVES_DESCRIPTION)
        .query("timeZone", String.class, TIME_ZONE_DESCRIPTION)
        .gives(BoardValues.class)
        .versioned(this::state)
        .handler(call -> read(call, get(call.path("name")), call.caller()));
    operations
        .put(BOARD, Role.OPERATOR, "Create or replace a board")
        .requiresUnscopedKey()
        .takes(Board.class)
        .editsEntry("boards", "name")
        .versioned(this::state)
        .does(this::put);
    operations
        .delete(BOARD, Role.OPERATOR, "Delete a board, and its link")
        .requiresUnscopedKey()
        .editsEntry("boards", "name")
        .versioned(this::state)
        .does(this::delete);
    operations
        .post(
            BOARD + "/link",
            Role.ADMINISTRATOR,
            "Create a read-only link to a board, revoking any previous link")
        .requiresUnscopedKey()
        .gives(Board.Link.class)
        .creates()
        .handler(this::share);
    operations
        .delete(BOARD + "/link", Role.ADMINISTRATOR, "Revoke the read-only link to a board")
        .requiresUnscopedKey()
        .does(this::unshare);
    operations
        .open(
            "GET",
            "/api/v1/wall",
            "Show a shared board, using its link's token as the bearer token")
        .query("curves", boolean.class, CURVES_DESCRIPTION)
        .query("timeZone", String.class, TIME_ZONE_DESCRIPTION)
        .gives(BoardValues.class)
        .handler(this::wall);
  }

  private static boolean withCurves(Call call) {
    return call.query("curves") == null || call.flag("curves");
  }

  public List<Board.Tile> tiles() {
    return boards.all().values().stream().flatMap(board -> board.tiles().stream()).toList();
  }

  private @Nullable Board find(String name) {
    Board stored = boards.get(name);
    return stored == null
        ? null
        : new Board(
            name, stored.tiles(), name.equals(choices.get(START)), linkHashes.get(name) != null);
  }

  private @Nullable Board state(Call call) {
    return find(call.path("name"));
  }

  private Board get(String name) {
    return Optional.ofNullable(find(name))
        .orElseThrow(() -> ApiException.notFound("There is no board '" + name + "'"));
  }

  private synchronized void put(Call call) {
    String name = call.path("name");
    Board given = call.body(Board.class);
    check(name, given);
    Board before = find(name);
    if (before == null && boards.size() >= BOARDS_MAX) {
      throw ApiException.conflict("There are already " + BOARDS_MAX + " boards; delete one");
    }
    boards.put(name, new Board(null, given.tiles(), null, null));
    if (given.start() != null) {
      setStart(name, given.start());
    }
    audit.note(call, before, find(name));
  }

  private void check(String name, Board given) {
    var check = new FieldCheck();
    text(check, "name", name);
    check
        .require(
            given.tiles() != null
                && given.tiles().size() <= TILES_MAX
                && given.tiles().stream().allMatch(Objects::nonNull),
            "tiles",
            "must be a list of up to " + TILES_MAX + " tiles")
        .throwIfAny();
    for (int i = 0; i < given.tiles().size(); i++) {
      check(given.tiles().get(i), "tiles[" + i + "].", check);
    }
    check.throwIfAny();
  }

  public Declarable declarable() {
    return new DeclaredBoards(boards, linkHashes, choices, this::check);
  }

  private void check(Board.Tile tile, String prefix, FieldCheck check) {
    check.require(tile.kind() != null, prefix + "kind", "is missing; write chart or value");
    boolean hasLiveTitle = tile.device() != null && "".equals(tile.title());
    if (!hasLiveTitle) {
      text(check, prefix + "title", tile.title());
    }
    boolean isCompact = tile.size() == Board.Size.COMPACT;
    check
        .require(
            !isCompact || (tile.device() != null && tile.kind() == Board.Kind.VALUE),
            prefix + "size",
            "can be compact only for a device value")
        .require(
            !isCompact || store.hasFormat(ClusterFormats.FIFTH),
            prefix + "size",
            "cannot be compact: " + Store.NOT_FINALIZED)
        .require(
            !hasLiveTitle || store.hasFormat(ClusterFormats.FIFTH),
            prefix + "title",
            "cannot be empty: " + Store.NOT_FINALIZED);
    if (tile.device() == null || !"".equals(tile.measurement()) || !"".equals(tile.field())) {
      text(check, prefix + "measurement", tile.measurement());
      text(check, prefix + "field", tile.field());
    }
    Optional.ofNullable(tile.room()).ifPresent(room -> text(check, prefix + "room", room));
    check
        .require(
            tile.device() == null
                ? tile.entity() == null
                : tile.entity() != null && tile.device().length() + tile.entity().length() <= 2_000,
            prefix + "entity",
            "must be the ID of one of the device's values, and must be set together with device")
        .require(
            requireNonNullElse(tile.staleSeconds(), 1L) > 0
                && requireNonNullElse(tile.staleSeconds(), 1L) < 1L << 32,
            prefix + "staleSeconds",
            "must be between 1 and 4294967295")
        .require(
            store.hasFormat(ClusterFormats.FOURTH)
                || Stream.of(tile.size(), tile.room(), tile.device(), tile.staleSeconds())
                    .allMatch(Objects::isNull),
            prefix + "device",
            "cannot be set, and neither can size, room or staleSeconds: " + Store.NOT_FINALIZED);
    Optional.ofNullable(tile.unit()).ifPresent(unit -> text(check, prefix + "unit", unit));
    list(
        check,
        prefix + "tags",
        tile.tags(),
        tag -> Rule.isName(tag) && tag.indexOf(':') > 0,
        "tags like site:lyon");
    list(check, prefix + "states", tile.states(), Rule::isName, "words");
    list(check, prefix + "thresholds", tile.thresholds(), Double::isFinite, "numbers");
    long seconds = requireNonNullElse(tile.rangeSeconds(), 60L);
    check.require(
        seconds >= 60 && seconds <= TimeUnit.DAYS.toSeconds(3_650),
        prefix + "rangeSeconds",
        "must be between a minute and ten years");
    String aggregate = requireNonNullElse(tile.aggregate(), "mean");
    check.require(
        Query.isAggregate(aggregate) && !aggregate.equals("none"),
        prefix + "aggregate",
        "must be mean, time-weighted-mean, min, max, last, count, sum, increase, or p1 to p99");
    check.require(
        !aggregate.equals(Query.TIME_WEIGHTED_MEAN) || store.hasFormat(ClusterFormats.FIFTH),
        prefix + "aggregate",
        "cannot be time-weighted-mean: " + Store.NOT_FINALIZED);
    var unused = Times.zone(prefix + "timeZone", tile.timeZone());
  }

  private static void text(FieldCheck check, String field, @Nullable String text) {
    check.require(
        text != null && !text.isBlank() && Rule.isName(text),
        field,
        "must be a single line of 1 to 200 characters");
  }

  private static <T> void list(
      FieldCheck check,
      String field,
      @Nullable List<T> list,
      Predicate<T> fits,
      String description) {
    check.require(
        list == null
            || (list.size() <= LIST_MAX
                && list.stream().allMatch(item -> item != null && fits.test(item))),
        field,
        "must be up to " + LIST_MAX + " " + description);
  }

  private void setStart(String name, boolean isStart) {
    if (isStart) {
      choices.put(START, name);
    } else if (name.equals(choices.get(START))) {
      choices.drop(START);
    }
  }

  private synchronized void delete(Call call) {
    String name = call.path("name");
    Board before = get(name);
    linkHashes.drop(name);
    setStart(name, false);
    boards.drop(name);
    audit.note(call, before, null);
  }

  private synchronized Board.Link share(Call call) {
    String name = call.path("name");
    var unused = get(name);
    String token = UUID.randomUUID().toString().replace("-", "");
    linkHashes.put(name, BearerTokens.hash(token));
    audit.note(call, null, Map.of("name", name));
    return new Board.Link(token);
  }

  private void unshare(Call call) {
    if (!linkHashes.drop(call.path("name"))) {
      throw ApiException.notFound("There is no link to a board '" + call.path("name") + "'");
    }
    audit.note(call, Map.of("name", call.path("name")), null);
  }

  private BoardValues wall(Call call) {
    String hash = BearerTokens.hash(requireNonNullElse(ApiRouter.bearerToken(call.exchange()), ""));
    return linkHashes.all().entrySet().stream()
        .filter(link -> link.getValue().equals(hash))
        .findFirst()
        .map(link -> read(call, get(link.getKey()), null))
        .orElseThrow(() -> ApiException.unauthorized("This link is unknown or has been revoked"));
  }

  private BoardValues read(Call call, Board board, @Nullable Caller caller) {
    history.warnAboutBoard(call, BoardReader.measurementsOf(board));
    var unused = Times.zone("timeZone", call.query("timeZone"));
    return reader.read(board, devices.apply(caller), withCurves(call), call.query("timeZone"));
  }
}
