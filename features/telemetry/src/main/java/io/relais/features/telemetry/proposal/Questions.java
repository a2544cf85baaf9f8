package io.relais.features.telemetry.proposal;

import io.relais.api.ProposedRule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The yes-or-no questions that a rule proposal asks the user where it had to guess, and the user's
/// answers to them.
///
/// Owner: one proposal.
public final class Questions {
  enum Kind {
    READINGS("Is each element of %s a separate reading?"),
    KEYS("Are keys like %s the names of devices?"),
    TAG("Does %s tell devices apart?"),
    TIME("Is %s the time of the measurement?"),
    TEXT("Is %s a code or hexadecimal, and not a decimal number?"),
    BAD("Does %s mean that a reading is bad?"),
    IGNORE("Should the numbers in %s be left out?");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    String id(String subject) {
      return name().toLowerCase(Locale.ROOT) + ":" + subject;
    }
  }

  private final Map<String, Boolean> answers;
  private final Map<String, ProposedRule.Question> asked = new LinkedHashMap<>();

  /// @param answers the user's answers, by question ID
  public Questions(Map<String, Boolean> answers) {
    this.answers = answers;
  }

  /// @return the user's answer, or the guess if there is no answer
  boolean ask(Kind kind, String subject, boolean guess) {
    String id = kind.id(subject);
    boolean answer = answers.getOrDefault(id, guess);
    asked.put(id, new ProposedRule.Question(id, kind.text.formatted(subject), answer));
    return answer;
  }

  /// Like [#ask], but if `isSure` is true, returns the guess without asking the user. An answer
  /// that the user has already given still takes precedence.
  boolean decide(Kind kind, String subject, boolean guess, boolean isSure) {
    return isSure && !answers.containsKey(kind.id(subject)) ? guess : ask(kind, subject, guess);
  }

  boolean isConfirmed(Kind kind, String subject) {
    return answers.getOrDefault(kind.id(subject), false);
  }

  public List<ProposedRule.Question> asked() {
    return List.copyOf(asked.values());
  }
}
