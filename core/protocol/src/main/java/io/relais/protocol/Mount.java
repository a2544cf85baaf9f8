package io.relais.protocol;

import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The mount point of a tenant: it turns the names that a client uses into those of the broker, and
/// back.
///
/// With `acme/`, the topic `a` is `acme/a`. The topic `$a` is `$tenant/acme/$a`, so that wildcards
/// still do not match it. The client ID `a` is `$tenant/acme/a`.
///
/// @param prefix ends with `/`
public record Mount(String prefix) {
  public static final String RESERVED = "$tenant/";
  private static final int LENGTH_MAX = 128;

  /// Why a text is no mount point, or null.
  public static @Nullable String problem(String prefix) {
    return prefix.length() <= LENGTH_MAX && prefix.matches("[^$+#%]*/") && Topics.isPortable(prefix)
        ? null
        : "is '%s'; use up to %d characters ending in /, without + # $ or %%, like acme/"
            .formatted(prefix, LENGTH_MAX);
  }

  /// A topic as its tenant knows it, if it begins with `$` there. Others stay as they are.
  public static String withoutReserved(String topic) {
    return topic.startsWith(RESERVED) ? topic.substring(topic.indexOf("/$") + 1) : topic;
  }

  /// @param tenantTopic a topic or filter, without a prefix like `$share/GROUP/`
  public String mounted(String tenantTopic) {
    return tenantTopic.startsWith("$") ? RESERVED + prefix + tenantTopic : prefix + tenantTopic;
  }

  /// Whether [#mounted] can give this topic or filter.
  public boolean contains(String topic) {
    boolean isReserved = topic.startsWith(RESERVED);
    int start = isReserved ? RESERVED.length() : 0;
    int end = start + prefix.length();
    return topic.length() > end
        && topic.startsWith(prefix, start)
        && isReserved == (topic.charAt(end) == '$');
  }

  /// A topic from outside stays as it is.
  public String unmounted(String topic) {
    return contains(topic)
        ? topic.substring(prefix.length() + (topic.startsWith(RESERVED) ? RESERVED.length() : 0))
        : topic;
  }

  public String mountedId(String ownId) {
    return RESERVED + prefix + ownId;
  }

  public String unmountedId(String clientId) {
    return clientId.substring(RESERVED.length() + prefix.length());
  }

  /// Finds the entry to which a topic, filter or client ID of the broker belongs.
  ///
  /// @param byPrefix no key begins with another
  public static <T> @Nullable T find(NavigableMap<String, T> byPrefix, String name) {
    String rest = name.startsWith(RESERVED) ? name.substring(RESERVED.length()) : name;
    Map.Entry<String, T> found = byPrefix.floorEntry(rest);
    return found != null && rest.startsWith(found.getKey()) ? found.getValue() : null;
  }
}
