package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a form needs to know about `bridges`, `queues`, `streams`, `webhooks` or `listeners`.
///
/// @param list whether it is set as a whole. Otherwise each entry is set under its name
/// @param keys of one entry. Inner ones are like `tls.key` and `topics.0.filter`
/// @param entries those that the API can change
/// @param whyNot the API cannot change the list; null: it can
public record ConfigurationSection(
    boolean list,
    List<PluginKey> keys,
    List<ConfigurationEntry> entries,
    @Nullable String whyNot) {}
