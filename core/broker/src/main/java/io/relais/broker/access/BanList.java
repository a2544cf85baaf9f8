package io.relais.broker.access;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All bans. Most are looked up in a map. Only address ranges and patterns must be compared one by
/// one.
///
/// Owner: immutable, so any thread may use it. A change replaces the whole list. Limits: the caller
/// must limit the number of bans, especially of the slower ranges and patterns (see
/// [Ban#isCompared()]).
public final class BanList {
  public static final BanList EMPTY = new BanList(List.of());

  private record Range(AddressRange range, Ban ban) {}

  private final Map<String, Ban> clients = new HashMap<>();
  private final Map<String, Ban> users = new HashMap<>();
  private final Map<InetAddress, Ban> addresses = new HashMap<>();
  private final List<Range> ranges = new ArrayList<>();
  private final List<Ban> clientPatterns = new ArrayList<>();
  private final List<Ban> userPatterns = new ArrayList<>();

  /// @param bans must not contain the same kind and value twice
  public BanList(Collection<Ban> bans) {
    for (Ban ban : bans) {
      switch (ban.kind()) {
        case CLIENT -> clients.put(ban.value(), ban);
        case USER -> users.put(ban.value(), ban);
        case ADDRESS -> {
          AddressRange range = AddressRange.parse(ban.value());
          if (ban.isCompared()) {
            ranges.add(new Range(range, ban));
          } else {
            addresses.put(range.first(), ban);
          }
        }
        case CLIENT_PATTERN -> clientPatterns.add(ban);
        case USER_PATTERN -> userPatterns.add(ban);
      }
    }
  }

  /// Whether the list bans only exact client IDs. If so, [#clientIds()] covers all bans.
  public boolean isOfClientIds() {
    return users.isEmpty()
        && addresses.isEmpty()
        && ranges.isEmpty()
        && clientPatterns.isEmpty()
        && userPatterns.isEmpty();
  }

  public Set<String> clientIds() {
    return clients.keySet();
  }

  /// The ban that applies to a client, or null.
  ///
  /// @param nowMillis the current time on the store's clock
  public @Nullable Ban of(Client client, long nowMillis) {
    Ban ban = ofClientId(client.clientId(), nowMillis);
    String username = client.username();
    if (ban == null && username != null) {
      ban = ifActive(users.get(username), nowMillis);
      if (ban == null) {
        ban = matching(userPatterns, username, nowMillis);
      }
    }
    return ban == null ? ofAddress(client.address(), nowMillis) : ban;
  }

  /// The ban that applies to a client ID, or null.
  public @Nullable Ban ofClientId(String clientId, long nowMillis) {
    Ban ban = ifActive(clients.get(clientId), nowMillis);
    return ban == null ? matching(clientPatterns, clientId, nowMillis) : ban;
  }

  /// The ban that applies to an address, or null.
  public @Nullable Ban ofAddress(SocketAddress address, long nowMillis) {
    if (addresses.isEmpty() && ranges.isEmpty()
        || !(address instanceof InetSocketAddress internet)
        || internet.getAddress() == null) {
      return null;
    }
    InetAddress plain = AddressRange.plain(internet.getAddress());
    Ban ban = ifActive(addresses.get(plain), nowMillis);
    for (int i = 0; ban == null && i < ranges.size(); i++) {
      Range entry = ranges.get(i);
      ban = entry.range.contains(plain) ? ifActive(entry.ban, nowMillis) : null;
    }
    return ban;
  }

  private static @Nullable Ban ifActive(@Nullable Ban ban, long nowMillis) {
    return ban != null && ban.isActiveAt(nowMillis) ? ban : null;
  }

  private static @Nullable Ban matching(List<Ban> patterns, String text, long nowMillis) {
    for (int i = 0; i < patterns.size(); i++) {
      Ban ban = patterns.get(i);
      if (ban.isActiveAt(nowMillis) && matches(ban.value(), text)) {
        return ban;
      }
    }
    return null;
  }

  /// Whether a pattern matches the whole text. After a mismatch, matching backtracks only to the
  /// last `*`, so the time is at most proportional to the product of both lengths.
  static boolean matches(String pattern, String text) {
    if (!suffixMayMatch(pattern, text)) {
      return false; // shortcut: the suffix rules out most IDs without scanning all of a long ID
    }
    int p = 0;
    int t = 0;
    int star = -1; // index of the last `*` seen in the pattern
    int starMatchEnd = 0; // index in the text just after what the last `*` has matched
    while (t < text.length()) {
      char expected = p < pattern.length() ? pattern.charAt(p) : 0;
      if (p < pattern.length() && expected == '*') {
        star = p++;
        starMatchEnd = t;
      } else if (p < pattern.length() && expected == '?') {
        p++;
        t += width(text, t);
      } else if (p < pattern.length() && expected == text.charAt(t)) {
        p++;
        t++;
      } else if (star >= 0) {
        starMatchEnd += width(text, starMatchEnd);
        t = starMatchEnd;
        p = star + 1;
      } else {
        return false;
      }
    }
    while (p < pattern.length() && pattern.charAt(p) == '*') {
      p++;
    }
    return p == pattern.length();
  }

  private static boolean suffixMayMatch(String pattern, String text) {
    int t = text.length();
    for (int p = pattern.length() - 1; p >= 0 && t > 0; p--) {
      char expected = pattern.charAt(p);
      if (expected == '*' || expected == '?') {
        return true;
      }
      if (expected != text.charAt(--t)) {
        return false;
      }
    }
    return true;
  }

  /// The length of the character at this position: 2 for a surrogate pair.
  private static int width(String text, int at) {
    return Character.charCount(text.codePointAt(at));
  }
}
