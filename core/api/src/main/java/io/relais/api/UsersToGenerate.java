package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to create MQTT users with generated passwords. Accepted by `POST
/// /api/v1/users/generate`, which returns [GeneratedUsers].
///
/// @param usernames The names of the users to create, from 1 to 10,000 names. Required, so it must
///   not be null.
/// @param groups The groups to assign to all of the users. If null or omitted, new users have no
///   groups, and existing users keep their groups.
/// @param replace Whether existing users get new passwords. If false, null or omitted, existing
///   users stay unchanged, and the response lists them as refused.
public record UsersToGenerate(
    @Nullable List<String> usernames, @Nullable List<String> groups, @Nullable Boolean replace) {}
