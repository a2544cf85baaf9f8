package io.relais.admin.endpoints;

import io.relais.api.ExplainConnect;
import io.relais.api.ExplainPublish;
import io.relais.api.ExplainSubscribe;
import io.relais.api.Explanation;
import io.relais.api.Role;
import io.relais.broker.control.Explainer;
import io.relais.node.feature.MessageInspector;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import java.util.List;
import java.util.stream.Stream;

/// The endpoints that explain what would happen to a PUBLISH, SUBSCRIBE or CONNECT.
public final class ExplainEndpoints {
  private final Explainer explainer;
  private final ClusterAudience audience;
  private final List<MessageInspector> inspectors;

  public ExplainEndpoints(
      Explainer explainer, ClusterAudience audience, List<MessageInspector> inspectors) {
    this.inspectors = inspectors;
    this.explainer = explainer;
    this.audience = audience;
  }

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/explain/publish",
            Role.OPERATOR,
            "Explain who would receive a message, and who would not")
        .takes(ExplainPublish.class)
        .readOnly()
        .gives(Explanation.class)
        .of(new NodeScope.OfClient(call -> call.body(ExplainPublish.class).clientId()))
        .handler(
            call ->
                explainer.publish(
                    call.body(ExplainPublish.class), audience::of, this::furtherSteps));
    operations
        .post(
            "/api/v1/explain/subscribe", Role.OPERATOR, "Explain whether a client could subscribe")
        .takes(ExplainSubscribe.class)
        .readOnly()
        .gives(Explanation.class)
        .of(new NodeScope.OfClient(call -> call.body(ExplainSubscribe.class).clientId()))
        .handler(
            call ->
                explainer.subscribe(
                    call.body(ExplainSubscribe.class),
                    filter -> audience.nearMisses(new ClusterAudience.Typed(filter, true))));
    operations
        .post("/api/v1/explain/connect", Role.OPERATOR, "Explain whether a client could connect")
        .takes(ExplainConnect.class)
        .readOnly()
        .gives(Explanation.class)
        .of(NodeScope.CHOSEN)
        .handler(call -> explainer.connect(call.body(ExplainConnect.class)));
  }

  private List<Explanation.Step> furtherSteps(String topic) {
    return Stream.concat(
            audience.nearMisses(new ClusterAudience.Typed(topic, false)).stream(),
            inspectors.stream().flatMap(feature -> feature.explain(topic).stream()))
        .toList();
  }
}
