package io.relais.node.declared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Difference;
import io.relais.api.Problem.FieldError;
import io.relais.api.Role;
import io.relais.broker.control.DocumentCollection;
import io.relais.node.feature.MemoryDocuments;
import io.relais.rest.Caller;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

class DeclarationsTest {
  record Note(int lineCount, @Nullable String secret) {}

  private final MemoryDocuments store = new MemoryDocuments();
  private final DocumentCollection<Note> notes =
      new DocumentCollection<>(store, "notes", Note.class);
  private final Declarations declarations =
      new Declarations(
          store,
          List.of(
              new Declarable() {
                @Override
                public String section() {
                  return "notes";
                }

                @Override
                public Object export() {
                  return notes.all();
                }

                @Override
                public void plan(
                    Map<String, JsonNode> desired, Set<String> removed, ChangeSet changes) {
                  BiConsumer<String, Note> put =
                      (name, note) -> {
                        if (changes.differs(name, notes.get(name), note)) {
                          changes.add(() -> notes.change(name, note));
                        }
                      };
                  changes.each(desired, Note.class, put);
                  removed.forEach(name -> put.accept(name, null));
                }
              }));

  private Difference apply(String yaml) {
    var plan =
        declarations.plan(
            (ObjectNode) new YAMLMapper().readTree(yaml),
            new Caller("a", Role.ADMINISTRATOR, "", false, null, null, null),
            "",
            false);
    plan.apply().run();
    return plan.difference();
  }

  @Test
  void only_previously_declared_objects_are_removed() {
    notes.putAll(Map.of("own", new Note(1, null), "adopted", new Note(1, null)));
    assertThat(apply("notes: { adopted: { line-count: 1 }, new: { line-count: 2 } }").adopted())
        .isOne();
    notes.drop("new");

    assertThat(apply("{}").changes())
        .containsExactly(new Difference.Change("remove", "notes", "adopted", List.of()));
    notes.put("adopted", new Note(3, null));
    assertThat(apply("{}").changes()).isEmpty();
    assertThat(notes.ids()).containsExactly("adopted", "own");
  }

  @Test
  void a_second_run_writes_nothing_except_to_undo_outside_changes() {
    String yaml = "notes: { a: { line-count: 1, secret: hush } }";
    apply(yaml);
    var declared = Map.copyOf(store.texts("declared"));
    assertThat(apply(declarations.export().toString()).changes()).isEmpty();
    assertThat(store.texts("declared")).isEqualTo(declared);

    notes.put("a", new Note(2, null));
    assertThat(apply(yaml).changes().getFirst().details())
        .containsExactly("- line-count: 2", "+ line-count: 1", "+ secret: " + Declarable.KEPT);
  }

  @Test
  void all_errors_are_reported_and_nothing_changes() {
    assertThatThrownBy(
            () ->
                apply(
                    "{ note: 1, notes: { a: { line-count: 1 }, b: { line-count: x }, c: null, d: { line-count: 1, secret: null } } }"))
        .isInstanceOfSatisfying(
            ApiException.class,
            e ->
                assertThat(e.problem().errors())
                    .map(FieldError::field)
                    .containsExactly("note", "notes.b.line-count", "notes.c", "notes.d.secret"));
    assertThat(notes.ids()).isEmpty();
  }
}
