package io.relais.admin.declared;

import static io.relais.admin.declared.DeclaredChangeHeader.changedEntries;
import static io.relais.admin.declared.DeclaredChangeHeader.headerValue;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeclaredChangeHeaderTest {
  @Test
  void added_removed_and_edited_entries_count_as_changed() {
    assertThat(
            changedEntries(
                Map.of("same", 1, "edited", 1, "removed", 1),
                Map.of("same", 1, "edited", 2, "added", 1)))
        .containsExactlyInAnyOrder("added", "edited", "removed");
  }

  @Test
  void only_declared_entries_are_named_in_alphabetical_order() {
    List<String> changed = List.of("zoe", "bob", "ann");

    assertThat(headerValue("users", changed, name -> !name.equals("bob")))
        .isEqualTo("users/ann, users/zoe");
    assertThat(headerValue("users", changed, _ -> false)).isEmpty();
  }

  @Test
  void a_list_that_is_declared_as_a_whole_is_named_by_its_section() {
    assertThat(headerValue("access-rules", List.of(""), _ -> true)).isEqualTo("access-rules");
  }

  @Test
  void a_name_cannot_add_an_entry_or_a_header() {
    assertThat(headerValue("users", List.of("a,b\r\nc"), _ -> true))
        .isEqualTo("users/a%2Cb%0D%0Ac");
  }

  @Test
  void a_long_list_is_truncated_with_an_ellipsis() {
    List<String> many = IntStream.range(0, 1_000).mapToObj(i -> "pump-" + i).toList();

    assertThat(headerValue("users", many, _ -> true)).endsWith(", ...").hasSizeBetween(980, 1_010);
  }
}
