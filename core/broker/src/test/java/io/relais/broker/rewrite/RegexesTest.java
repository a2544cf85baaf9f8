package io.relais.broker.rewrite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RegexesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?i)([a-zÀ-ỹ]+)",
        "(?i)\u1c80",
        "(?i)\\\u1c88",
        "(?i)\\x{0001c84}",
        "(?i)\\Q(?-i)\u1c80",
        "(?i)[^\\x{100}-\\x{2000}]",
        "(?i)[]-\u2000]",
        "(?i)[\\102-\\x{10FFFF}]",
        "(?i)[\\x00-\\x{FFFF}]",
        "(?i)[[:alpha:]\u1c80]",
        "(?si:a|\u1c80)",
        "a(?i)b|\u1c80",
        "(?i)(?-i:a)((?-i))(?P<n>\u1c80)",
        "(?i)[(?-i)]\\)\u1c80"
      })
  void an_expression_that_would_hang_is_refused(String source) {
    assertThatThrownBy(() -> Regexes.compile(source))
        .isInstanceOf(PatternSyntaxException.class)
        .hasMessageContaining("U+1C80");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "([a-zÀ-ỹ]+)",
        "[À-ỹ](?i)a",
        "(?i:a)[À-ỹ]",
        "((?i)a)[À-ỹ]",
        "(?i)a(?s-i)[À-ỹ]",
        "(?P<i>[À-ỹ])",
        "\\(?i\\)\u1c80",
        "[(?i)]\u1c80",
        "\\Q(?i)\\E\u1c80",
        "(?i)\\Q[À-ỹ]\\x{1C80}\\E",
        "(?i)[a]À-ỹ",
        "(?i)[À\\-ỹ]",
        "(?i)[a-À-ỹ]",
        "(?i)[\\d-ỹ\\pL-ỹ\\p{Greek}-ỹ[:alpha:]-ỹ]",
        "(?i)\\p{Cyrillic}\\PL[^a]",
        "(?i)[\\x{100}-\\x{1C7F}\\x{1C89}-\\x{2000}]",
        "(?i)[A-\\x{1044F}][\\t-\\x{10FFFF}][\\101-\\x{10FFFF}]",
        "(?i)\\\\x{1C80}"
      })
  void a_similar_expression_that_does_not_hang_is_compiled(String source) {
    assertThat(Regexes.compile(source).pattern()).isEqualTo(source);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{1000}){1000}){1000}",
        "(?:(?:[a-z]{0,1000}){1,1000}){1000,}",
        "((\\pL{100}x){100}|y){1000}",
        "(((){1000}){1000}){1000}"
      })
  void repetitions_that_would_fill_the_heap_are_refused(String source) {
    assertThatThrownBy(() -> Regexes.compile(source))
        .isInstanceOf(PatternSyntaxException.class)
        .hasMessageContaining("expand to more than 1000000 characters");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(a{50}){50}",
        "(a{1000})(b{1000})(c{1000})",
        "(([0-9a-f]{32}/){8}x){4}",
        "((a\\{1000}){100}){100}",
        "((a[{1000}]){100}){100}",
        "((\\x{1000}){100}){100}",
        "((a{,1000}){10}){10}"
      })
  void repetitions_that_fit_are_compiled(String source) {
    assertThat(Regexes.compile(source).pattern()).isEqualTo(source);
  }
}
