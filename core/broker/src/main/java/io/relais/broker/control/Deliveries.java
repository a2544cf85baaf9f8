package io.relais.broker.control;

import io.relais.api.Explanation.Step;
import io.relais.broker.administration.Administration;
import io.relais.storage.Records;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Predicts what each subscriber would get of a message that the broker has accepted.
///
/// @param publisher the publisher's client ID, or null if no client publishes the message
public record Deliveries(Administration broker, String topic, int qos, @Nullable String publisher) {
  private static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /// Adds a step to the explanation for each recipient, and returns the overall outcome.
  public String predict(Audience recipients, List<Step> steps) {
    if (recipients.count() == 0) {
      steps.add(new Step("match", "no-subscriber", "no subscription matches '" + topic + "'"));
      return "no-subscriber";
    }
    steps.add(
        new Step(
            "match",
            "matched",
            "%s and %s"
                .formatted(
                    counted(recipients.sessionCount(), "session"),
                    counted(recipients.groups().size(), "shared group"))));
    boolean delivered = false;
    boolean queued = false;
    for (Audience.Subscriber subscriber : recipients.sessions()) {
      boolean isPublisher = subscriber.clientId().equals(publisher);
      List<Audience.Match> effectiveMatches =
          subscriber.matches().stream().filter(s -> !(isPublisher && s.noLocal())).toList();
      int maxQos = effectiveMatches.stream().mapToInt(Audience.Match::qos).max().orElse(0);
      int given = Math.min(qos, maxQos);
      String filterList = filters(subscriber.matches());
      if (effectiveMatches.isEmpty()) {
        steps.add(
            new Step(
                "deliver",
                "dropped",
                "not sent to '%s', subscription %s: the client published it, and does not want its own messages (No Local)"
                    .formatted(subscriber.clientId(), filterList)));
      } else if (subscriber.heldBack()) {
        steps.add(
            new Step(
                "deliver",
                "denied",
                "not sent to '%s', subscription %s: a rule or a plugin does not allow the client to receive this topic"
                    .formatted(subscriber.clientId(), filterList)));
      } else if (subscriber.connected() && !(subscriber.stalled() && given > 0)) {
        delivered = true;
        steps.add(
            new Step(
                "deliver",
                "delivered",
                "sent to '%s', subscription %s, with QoS %d"
                    .formatted(subscriber.clientId(), filterList, given)));
      } else if (given > 0) {
        queued = true;
        steps.add(
            new Step(
                "deliver",
                "queued",
                "queued for '%s', subscription %s, with QoS %d: the client %s"
                    .formatted(
                        subscriber.clientId(),
                        filterList,
                        given,
                        subscriber.connected()
                            ? "is not acknowledging its in-flight messages"
                            : "is offline")));
      } else {
        steps.add(
            new Step(
                "deliver",
                "dropped",
                "not queued for '%s', subscription %s: the client is offline, and QoS 0 messages are not stored"
                    .formatted(subscriber.clientId(), filterList)));
      }
    }
    if (recipients.sessionCount() > recipients.sessions().size()) {
      int more = recipients.sessionCount() - recipients.sessions().size();
      steps.add(new Step("deliver", "more", more + " more sessions"));
    }
    for (String group : recipients.groups()) {
      Step step = ofGroup(group);
      delivered |= step.outcome().equals("delivered");
      queued |= step.outcome().equals("queued");
      steps.add(step);
    }
    return delivered ? "delivered" : queued ? "queued" : "dropped";
  }

  private Step ofGroup(String group) {
    if (broker.queues().consumers(Records.filter(group)) > 0) {
      return new Step("shared-group", "delivered", "sent to one member of '" + group + "'");
    }
    return qos > 0
        ? new Step("shared-group", "queued", "queued for '" + group + "': no member is connected")
        : new Step(
            "shared-group",
            "dropped",
            "not queued for '%s': no member is connected, and QoS 0 messages are not stored"
                .formatted(group));
  }

  private static String filters(List<Audience.Match> subscriptions) {
    return String.join(
        ", ", subscriptions.stream().map(match -> "'" + match.filter() + "'").toList());
  }
}
