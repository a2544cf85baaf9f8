package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A request to rename or hide a [DiscoveredDevice], or to move it to another room. Accepted by
/// `PATCH /api/v1/discovery/devices/{device}`.
///
/// @param name The new name, with up to 100 characters. An empty string restores the name that the
///   device announces. If null or omitted, the name is unchanged.
/// @param room The new room, with up to 100 characters. An empty string means no room. If null or
///   omitted, the room is unchanged.
/// @param hidden Whether to hide the device. Relais does not automatically record the values of a
///   hidden device. If null or omitted, the device stays hidden or visible as before.
public record DeviceChange(
    @Nullable String name, @Nullable String room, @Nullable Boolean hidden) {}
