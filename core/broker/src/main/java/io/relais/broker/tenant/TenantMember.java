package io.relais.broker.tenant;

import java.util.Locale;

/// A user, group or listener whose clients belong to a tenant.
public record TenantMember(Kind kind, String name) {
  /// Whether a user, a group or a listener is assigned to the tenant. Each kind corresponds to one
  /// list in the tenant's settings.
  public enum Kind {
    USER,
    GROUP,
    LISTENER;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static TenantMember user(String name) {
    return new TenantMember(Kind.USER, name);
  }

  public static TenantMember group(String name) {
    return new TenantMember(Kind.GROUP, name);
  }

  public static TenantMember listener(String name) {
    return new TenantMember(Kind.LISTENER, name);
  }

  /// Returns a description for error messages, such as `the group 'acme'`.
  @Override
  public String toString() {
    return "the " + kind.label() + " '" + name + "'";
  }
}
