package io.relais.runner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The declarations that the compiler can see from one source folder.
///
/// Owner: none, because the object is immutable.
final class Signatures {
  private final Map<String, Long> hashes = new HashMap<>();
  private final Map<String, List<String>> mentions = new HashMap<>();

  Signatures(Collection<CompiledFile> upstream, Collection<CompiledFile> ownFiles) {
    for (CompiledFile file : Stream.concat(upstream.stream(), ownFiles.stream()).toList()) {
      for (String name : file.declaredNames()) {
        hashes.merge(name, file.signatureHash(), Long::sum);
        mentions.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(file.signatureNames());
      }
    }
    mentions.values().forEach(names -> names.retainAll(hashes.keySet()));
  }

  /// Returns a hash of the signatures of the named types, and of all types that those signatures
  /// refer to, transitively. A file can depend on a type that it never names, through inheritance,
  /// a chain of calls or a lambda.
  long hashFrom(List<String> names) {
    Set<String> seen = new HashSet<>(names);
    Deque<String> open = new ArrayDeque<>(seen);
    long sum = 0;
    while (!open.isEmpty()) {
      String name = open.pop();
      sum += hashes.getOrDefault(name, 0L);
      for (String next : mentions.getOrDefault(name, List.of())) {
        if (seen.add(next)) {
          open.add(next);
        }
      }
    }
    return sum;
  }
}
