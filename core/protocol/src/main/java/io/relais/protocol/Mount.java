package io.relais.protocol;

import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The mount point of a tenant, which is a topic prefix that the tenant's clients do not see. It
/// translates between the topics and client IDs that these clients use and the broker's internal
/// names.
///
/// With the mount point `acme/`, the topic `a` becomes `acme/a`. The topic `$a` becomes
/// `$tenant/acme/$a`, so that wildcards still do not match it. The client ID `a` becomes
/// `$tenant/acme/a`.
///
/// @param prefix the mount point, which ends with `/`
public record Mount(String prefix) {
  public static final String RESERVED = "$tenant/";
  private static final int LENGTH_MAX = 128;

  /// Returns why a string is not a valid mount point (a tenant's topic prefix), or null if it is
  /// valid.
  public static @Nullable String problem(String prefix) {
    return prefix.length() <= LENGTH_MAX && prefix.matches("[^$+#%]*/") && Topics.isPortable(prefix)
        ? null
        : "is '%s'; use up to %d characters ending in /, without + # $ or %%, like acme/"
            .formatted(prefix, LENGTH_MAX);
  }

  /// Converts an internal topic such as `$tenant/acme/$a` back to the form that the tenant's
  /// clients use, `$a`. Topics that do not begin with `$tenant/` are returned unchanged.
  public static String withoutReserved(String topic) {
    return topic.startsWith(RESERVED) ? topic.substring(topic.indexOf("/$") + 1) : topic;
  }

  /// Converts a tenant's topic or filter to the broker's internal name, by adding the tenant's
  /// topic prefix.
  ///
  /// @param tenantTopic a topic or filter as the tenant's clients use it, without a subscription
  ///   prefix such as `$share/GROUP/`
  public String mounted(String tenantTopic) {
    return tenantTopic.startsWith("$") ? RESERVED + prefix + tenantTopic : prefix + tenantTopic;
  }

  /// Whether this internal topic or filter belongs to the tenant, which means that [#mounted] can
  /// produce it by adding the tenant's topic prefix.
  public boolean contains(String topic) {
    boolean isReserved = topic.startsWith(RESERVED);
    int start = isReserved ? RESERVED.length() : 0;
    int end = start + prefix.length();
    return topic.length() > end
        && topic.startsWith(prefix, start)
        && isReserved == (topic.charAt(end) == '$');
  }

  /// Removes the tenant's topic prefix from a topic. A topic that does not belong to the tenant is
  /// returned unchanged.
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

  /// Returns the value in `byPrefix` for the tenant that `name` belongs to, or null if there is
  /// none.
  ///
  /// @param byPrefix the values, keyed by the tenants' topic prefixes. No key may be a prefix of
  ///   another key
  /// @param name a topic, filter or client ID in the broker's internal form, such as `acme/a`
  public static <T> @Nullable T find(NavigableMap<String, T> byPrefix, String name) {
    String rest = name.startsWith(RESERVED) ? name.substring(RESERVED.length()) : name;
    Map.Entry<String, T> found = byPrefix.floorEntry(rest);
    return found != null && rest.startsWith(found.getKey()) ? found.getValue() : null;
  }
}
