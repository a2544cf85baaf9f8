package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The available settings and editable entries of the `bridges`, `queues`, `streams`, `webhooks` or
/// `listeners` section, for building a form. Returned by `GET
/// /api/v1/configuration/sections/{section}`.
///
/// @param list Whether the section is a list, which is set as a whole. If false, each entry is set
///   individually under its name.
/// @param keys The settings that an entry can have. Nested settings have names such as `tls.key`
///   and `topics.0.filter`.
/// @param entries The entries that the API can change.
/// @param whyNot Why the API cannot change the list. Null if it can, or if the section is not a
///   list.
public record ConfigurationSection(
    boolean list,
    List<PluginKey> keys,
    List<ConfigurationEntry> entries,
    @Nullable String whyNot) {}
