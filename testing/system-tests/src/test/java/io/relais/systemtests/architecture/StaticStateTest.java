package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The only static state is constants: final fields whose values are deeply immutable.
/// `static-state.txt` lists and explains the exceptions.
@Tag("repository")
class StaticStateTest {
  /// Library types that are immutable, or whose state cannot pass data from one caller to another.
  private static final Pattern CONSTANT_TYPE =
      Pattern.compile(
          "java\\.lang\\.(Object|String|Class|Boolean|Character|Byte|Short|Integer|Long|Float|Double)"
              + "|java\\.time\\..*|java\\.net\\.Inet.*|java\\.lang\\.invoke\\.VarHandle.*"
              + "|java\\.util\\.(Locale|HexFormat|regex\\.Pattern|Comparator.*|Collections\\$Reverse.*|stream\\.Collectors.*)"
              + "|sun\\.nio\\.(cs\\..*|fs\\.\\w+Path)|java\\.security\\.SecureRandom|.*Logger"
              + "|tools\\.jackson\\..*(Mapper|Factory|StringNode)|.*\\.(AttributeKey|SASLprep)");

  private static final Pattern IMMUTABLE_COLLECTION =
      Pattern.compile("java\\.util\\.(ImmutableCollections\\$|Collections\\$Empty).*");

  @Test
  void there_is_no_static_state_but_constants() throws IOException {
    Set<String> mutable = new TreeSet<>();

    for (JavaClass type : Product.CLASSES) {
      for (JavaField field : type.getFields()) {
        if (field.getModifiers().contains(JavaModifier.STATIC)
            && !field.getModifiers().contains(JavaModifier.SYNTHETIC)
            && !isConstant(
                field.reflect(), null, Collections.newSetFromMap(new IdentityHashMap<>()))) {
          mutable.add(type.getName().replaceAll(".*\\.", "") + "." + field.getName());
        }
      }
    }

    assertThat(mutable).containsExactlyInAnyOrderElementsOf(Product.exceptions("static-state.txt"));
  }

  private static boolean isConstant(Field field, @Nullable Object owner, Set<Object> seen) {
    field.setAccessible(true);
    try {
      return Modifier.isFinal(field.getModifiers())
          && (field.getType().isPrimitive() || isImmutable(field.get(owner), seen));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isImmutable(@Nullable Object value, Set<Object> seen) {
    if (value == null || !seen.add(value)) {
      return true;
    }
    Class<?> type =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    if (type.isArray()) {
      return Array.getLength(value) == 0;
    }
    if (type.getName().startsWith("io.relais.")) {
      return Stream.of(type.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()))
          .allMatch(field -> isConstant(field, value, seen));
    }
    boolean isFixed = IMMUTABLE_COLLECTION.matcher(type.getName()).matches();
    return switch (value) {
      case Collection<?> items ->
          isFixed && items.stream().allMatch(item -> isImmutable(item, seen));
      case Map<?, ?> map ->
          isFixed
              && Stream.concat(map.keySet().stream(), map.values().stream())
                  .allMatch(item -> isImmutable(item, seen));
      case Optional<?> optional -> isImmutable(optional.orElse(null), seen);
      default -> type.isEnum() || CONSTANT_TYPE.matcher(type.getName()).matches();
    };
  }
}
