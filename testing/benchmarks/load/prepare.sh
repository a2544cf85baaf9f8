# Sourced by the commands of benchmarks: makes what they need and sets $root, $java and $classes.
# shellcheck shell=sh
set -eu
root=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd -P)
target=$root/testing/benchmarks/target
classes=$target/harness

is_25() { [ -x "$1/bin/javac" ] && grep -q '^JAVA_VERSION="25[."]' "$1/release" 2>/dev/null; }
jdk=
for candidate in "${RELAIS_JAVA_HOME:-}" "${JAVA_HOME:-}" /usr/lib/jvm/* "$HOME"/.sdkman/candidates/java/*; do
  if [ -n "$candidate" ] && is_25 "$candidate"; then jdk=$candidate; break; fi
done
if [ -z "$jdk" ]; then
  echo "benchmarks: no JDK 25 found: install one, or set RELAIS_JAVA_HOME to its directory" >&2
  exit 2
fi
java=$jdk/bin/java

if ! command -v cc >/dev/null; then
  echo "benchmarks: no C compiler (cc) found: the load generator needs one (Debian: apt-get install gcc libc6-dev)" >&2
  exit 2
fi
mkdir -p "$target/floor"
newer() { [ ! -e "$2" ] || [ -n "$(find "$1" -newer "$2" -print 2>/dev/null | head -n 1)" ]; }
for generator in mqttload fleet; do
  newer "$root/testing/benchmarks/load/$generator.c" "$target/$generator" || continue
  echo "benchmarks: compiling $generator.c" >&2
  cc -O2 -o "$target/$generator.new" "$root/testing/benchmarks/load/$generator.c" -lpthread -lssl -lcrypto || {
    echo "benchmarks: $generator.c needs the headers of OpenSSL (Debian: apt-get install libssl-dev)" >&2
    exit 2
  }
  mv "$target/$generator.new" "$target/$generator"
done
if newer "$root/testing/benchmarks/load/Floor.java" "$target/floor/Floor.class"; then
  "$jdk/bin/javac" --release 25 -d "$target/floor" "$root/testing/benchmarks/load/Floor.java"
fi

# Only commands that use libraries need Maven. The arguments are the sources that they depend on.
build_with_maven() {
  for source in "$root/testing/benchmarks/pom.xml" "$@"; do
    newer "$source" "$target/maven.stamp" || continue
    touch "$target/maven.stamp.new"
    (cd "$root" && JAVA_HOME=$jdk ./mvnw -q -pl testing/benchmarks -am -Dmaven.test.skip=true -Dspotless.check.skip=true package)
    mv "$target/maven.stamp.new" "$target/maven.stamp"
  done
  classes=$target/classes:$(cat "$target/classpath")
}

# The others need only the annotations of JSpecify, which any earlier build has downloaded.
annotations=$(find "$HOME/.m2/repository/org/jspecify" -name 'jspecify-*[0-9].jar' 2>/dev/null | head -n 1)
if [ -z "$annotations" ]; then
  build_with_maven "$root/testing/benchmarks/src/main"
elif newer "$root/testing/benchmarks/src/main" "$classes"; then
  rm -rf "$classes" "$classes.new"
  grep -LZE '^import (com\.microsoft|org\.openjdk)' "$root"/testing/benchmarks/src/main/java/io/relais/benchmarks/*.java |
    xargs -0 "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$annotations" -d "$classes.new"
  mv "$classes.new" "$classes"
fi

# 10,000 connections need as many open files, here and in the broker.
ulimit -n "$(ulimit -H -n)" 2>/dev/null || true
