package io.relais.rules.history;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Immutable tags that cache their [Series#key]. Use them for tags that many points share.
@SuppressWarnings("JdkObsolete") // Point requires its tags as a SortedMap
public final class KeyedTags extends AbstractMap<String, String>
    implements SortedMap<String, String> {
  final String key;

  private final SortedMap<String, String> tags;

  /// @param tags the tags, which the caller must not modify afterwards
  public KeyedTags(SortedMap<String, String> tags) {
    this.tags = Collections.unmodifiableSortedMap(tags);
    key = Series.key(tags);
  }

  @Override
  public @Nullable String get(Object name) {
    return tags.get(name);
  }

  @Override
  public boolean containsKey(Object name) {
    return tags.containsKey(name);
  }

  @Override
  public int size() {
    return tags.size();
  }

  @Override
  public void forEach(BiConsumer<? super String, ? super String> action) {
    tags.forEach(action);
  }

  @Override
  public Set<Entry<String, String>> entrySet() {
    return tags.entrySet();
  }

  @Override
  public Comparator<? super String> comparator() {
    return tags.comparator();
  }

  @Override
  public SortedMap<String, String> subMap(String from, String to) {
    return tags.subMap(from, to);
  }

  @Override
  public SortedMap<String, String> headMap(String to) {
    return tags.headMap(to);
  }

  @Override
  public SortedMap<String, String> tailMap(String from) {
    return tags.tailMap(from);
  }

  @Override
  public String firstKey() {
    return tags.firstKey();
  }

  @Override
  public String lastKey() {
    return tags.lastKey();
  }
}
