package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthenticationSourceTest {
  @Test
  @SuppressWarnings("NullAway") // the null client is never accessed
  void a_source_that_implements_neither_authenticate_method_refuses_all_clients() {
    AuthenticationSource unfinished = () -> "unfinished";
    List<Answer> answers = new ArrayList<>();

    unfinished.authenticate(null, "ann", null, answers::add);

    assertThat(answers).singleElement().isInstanceOf(Answer.Refuse.class);
  }
}
