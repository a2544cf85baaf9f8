package io.relais.manager.installation;

/// The instance that a host belongs to.
///
/// @param groupId distinguishes the groups that have the same name
public record Owner(String name, String groupId) {
  /// @param text the contents of the host's `instance` file
  public static Owner parse(String text) {
    String[] parts = text.strip().split("\\.", 2);
    return new Owner(parts[0], parts.length == 2 ? parts[1] : "");
  }

  @Override
  public String toString() {
    return name + "." + groupId;
  }
}
