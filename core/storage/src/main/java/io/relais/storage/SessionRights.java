package io.relais.storage;

import io.relais.protocol.Mount;
import io.relais.protocol.Topics;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/// What the client of a persistent session may read, as far as the store needs to know. The broker
/// still checks each message at delivery. A message that these rights deny is never refused because
/// of the session, see [UnreadableMessages], and [QueueSweeps] removes it unless the rights are
/// provisional.
///
/// @param login what the broker needs to apply changed access rules while the client is offline, or
///   an empty string if nothing is known. The store looks only for the prefix [#PROVISIONAL]
/// @param rules topic filters, each after `+` to allow or `-` to deny. The first match decides.
///   Empty if the client may read everything that it has subscribed to
/// @param deniesOthers whether topics that match no rule are denied, except the broker's own topics
public record SessionRights(String login, List<String> rules, boolean deniesOthers) {
  public static final SessionRights NONE = new SessionRights("", List.of(), false);

  /// Begins the login of rights that may be wrong for the session's next connection.
  public static final String PROVISIONAL = "?";

  private static final int STRING_BYTES = 48;
  // Many sessions share a login of up to this length, because it contains no name.
  private static final int SHARED_LOGIN_LENGTH = 32;

  public SessionRights {
    login = login.intern();
    rules = List.copyOf(rules);
  }

  public static String rule(boolean allows, String filter) {
    return (allows ? "+" : "-") + filter;
  }

  public static boolean denies(String rule) {
    return rule.charAt(0) == '-';
  }

  public boolean isLimited() {
    return deniesOthers || !rules.isEmpty();
  }

  public SessionRights unlimited() {
    return new SessionRights(login, List.of(), false);
  }

  public boolean isProvisional() {
    return login.startsWith(PROVISIONAL);
  }

  public SessionRights provisional() {
    return isProvisional() || equals(NONE)
        ? this
        : new SessionRights(PROVISIONAL + login, rules, deniesOthers);
  }

  public boolean mayRead(String topic) {
    for (String rule : rules) {
      if (Topics.matches(rule, 1, topic)) {
        return !denies(rule);
      }
    }
    if (!deniesOthers) {
      return true;
    }
    String own = Mount.withoutReserved(topic);
    return own.startsWith("$SYS") || own.startsWith("$events");
  }

  long heapBytes() {
    long bytes = login.length() > SHARED_LOGIN_LENGTH ? STRING_BYTES + 2L * login.length() : 0;
    for (String rule : rules) {
      bytes += STRING_BYTES + 2L * rule.length();
    }
    return bytes;
  }

  void write(ByteWriter to) {
    to.sized(login).u1(deniesOthers ? 1 : 0).variable(rules.size());
    rules.forEach(to::sized);
  }

  static SessionRights read(ByteReader from) {
    String login = from.string();
    boolean deniesOthers = from.u1() != 0;
    List<String> rules = new ArrayList<>();
    for (int left = from.variableInt(); left > 0; left--) {
      rules.add(from.string());
    }
    return new SessionRights(login, rules, deniesOthers);
  }
}
