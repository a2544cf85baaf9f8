package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Users that get generated passwords.
///
/// @param usernames up to 10,000
/// @param groups of all of them; null: none, and existing users keep theirs
/// @param replace whether existing users get new passwords; null: no, they are refused
public record UsersToGenerate(
    @Nullable List<String> usernames, @Nullable List<String> groups, @Nullable Boolean replace) {}
