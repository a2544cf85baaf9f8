package io.relais.connectors.permissions;

import io.relais.broker.access.Client;
import io.relais.broker.access.NamedPolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.protocol.DelayedTopic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Asks the sources in their order, until one allows or denies. If one fails, there is no decision:
/// the next one might allow what it would have denied.
///
/// @param noMatch holds if all of them ignore a question
public record SourcesPolicy(List<CachedPermissions> sources, Policy.Verdict noMatch)
    implements Policy {
  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return Verdict.ALLOW;
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return ask(0, new TopicQuestion(client, true, DelayedTopic.inner(topic), qos, retain), later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return ask(0, new TopicQuestion(client, false, filter, qos, false), later);
  }

  private Verdict ask(int index, TopicQuestion question, Consumer<Verdict> later) {
    if (question.client().grant().rules() != null) {
      return told("the acl of its login, in place of authorization.sources,", Verdict.ALLOW, later);
    }
    if (index == sources.size()) {
      return told("no source has a rule for it, and authorization.no-match", noMatch, later);
    }
    CompletableFuture<Permissions> answer = sources.get(index).ask(question);
    if (answer.isDone()) {
      return decide(index, answer, question, later);
    }
    var unused =
        answer.whenComplete(
            (result, failure) -> {
              Verdict verdict = decide(index, answer, question, later);
              if (verdict != Verdict.LATER) {
                later.accept(verdict);
              }
            });
    return Verdict.LATER;
  }

  private Verdict decide(
      int index,
      CompletableFuture<Permissions> answer,
      TopicQuestion question,
      Consumer<Verdict> later) {
    String name = sources.get(index).name();
    if (answer.isCompletedExceptionally()) {
      return told(name + " (" + answer.exceptionNow().getMessage() + ")", Verdict.FAILED, later);
    }
    return switch (answer.resultNow().decide(question)) {
      case ALLOW -> told(name, Verdict.ALLOW, later);
      case DENY -> told(name, Verdict.DENY, later);
      case IGNORE -> ask(index + 1, question, later);
    };
  }

  private static Verdict told(String source, Verdict verdict, Consumer<Verdict> later) {
    if (later instanceof NamedPolicy.Asker asker) {
      asker.source().accept(source);
    }
    return verdict;
  }
}
