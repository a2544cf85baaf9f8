package io.relais.broker.forwarding;

import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.EarlyRetained;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers messages to subscribers without a persistent session, after the store has applied the
/// messages. This covers wills, delayed messages, QoS 2 messages and REST API messages that are
/// stored, and in a cluster everything that goes through the Raft log. The first loop routes all of
/// these messages, so subscribers on all nodes get them in log order.
///
/// Owner: the applier. Any loop may call [#append] and its variants. Limits: [LoopBackpressure]
/// limits the bytes that are waiting for the first loop.
public final class AppliedMessages {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedMessages.class);

  private final Distributor distributor;
  private final LoopBackpressure inflow;
  private final Consumer<Message> withdrawUnqueued;
  private List<Consumer<Distributor>> sends = new ArrayList<>();
  private Map<Loop, List<Runnable>> pendingCallbacks = new HashMap<>();
  private List<EarlyRetained.Applied> retained = new ArrayList<>();
  // the number of retained messages that the store has applied, but that are not delivered yet
  private final AtomicInteger lateRetained = new AtomicInteger();
  private long bytes;

  /// @param distributor the first loop's distributor, which sends the messages to their subscribers
  /// @param withdrawUnqueued keeps the message that was just applied from the persistent sessions
  ///   that would get it at QoS 0
  public AppliedMessages(
      Distributor distributor, LoopBackpressure inflow, Consumer<Message> withdrawUnqueued) {
    this.withdrawUnqueued = withdrawUnqueued;
    this.distributor = distributor;
    this.inflow = inflow;
  }

  /// Submits a message that was published on this node, and delivers it when the store has applied
  /// it.
  ///
  /// @param send delivers the message on this node, unless the store refuses it
  /// @param isSent null, unless the caller may deliver the message before the store has applied it.
  ///   Whoever sets it first delivers the message
  /// @param stored receives the store's response, on the loop
  /// @param passed runs on the loop after the store's response and the delivery, if any. From then
  ///   on, a later message that bypasses the store cannot overtake this one
  public void append(
      Loop loop,
      Command.Append command,
      Lane.@Nullable Series series,
      Consumer<Distributor> send,
      @Nullable AtomicBoolean isSent,
      Consumer<Outcome> stored,
      Runnable passed) {
    // Wait for two events, the delivery and the store's response, which reach the loop in either
    // order.
    int[] missing = {2};
    Runnable countDown =
        () -> {
          if (--missing[0] == 0) {
            passed.run();
          }
        };
    loop.lane()
        .submit(
            command,
            series,
            outcome -> {
              if (isNew(outcome)) {
                if (isSent != null && isSent.getAndSet(true)) {
                  withdrawUnqueued.accept(command.message());
                  add(command.message(), unused -> {});
                } else {
                  add(command.message(), send);
                }
                pendingCallbacks.computeIfAbsent(loop, unused -> new ArrayList<>()).add(countDown);
              }
            },
            outcome -> {
              stored.accept(outcome);
              (isNew(outcome) ? countDown : passed).run();
            });
  }

  /// Like [#append], but `onOutcome` gets the store's response only after the delivery. This
  /// ensures that nothing published after the acknowledgement can overtake the message.
  public void appendAndDeliver(
      Loop loop,
      Command.Append command,
      Lane.@Nullable Series series,
      Consumer<Distributor> send,
      Consumer<Outcome> onOutcome) {
    Outcome[] response = {Outcome.DONE};
    append(
        loop,
        command,
        series,
        send,
        null,
        outcome -> response[0] = outcome,
        () -> onOutcome.accept(response[0]));
  }

  /// Submits a message to the store without delivering it, because [Distributor#distributeEarly]
  /// has already sent it to the connected subscribers.
  public void appendEarly(
      Loop loop,
      Command.Append command,
      Lane.@Nullable Series series,
      Consumer<Outcome> onOutcome) {
    Message message = command.message();
    if (!message.retain()) {
      loop.lane().submit(command, series, unused -> {}, onOutcome);
      return;
    }
    loop.lane()
        .submit(
            command,
            series,
            outcome -> {
              if (isNew(outcome) && lateRetained.get() > 0) {
                retained.add(new EarlyRetained.Applied(message, true));
                bytes += message.heapBytes();
              } else {
                distributor.earlyRetained().forget(message);
              }
            },
            outcome -> {
              // Clean up here too, because the callback above does not run if the store refuses the
              // message without applying it.
              if (!isNew(outcome)) {
                distributor.earlyRetained().forget(message);
              }
              onOutcome.accept(outcome);
            });
  }

  private static boolean isNew(Outcome outcome) {
    return outcome instanceof Outcome.Appended appended && !appended.duplicate();
  }

  public void add(Message message, Consumer<Distributor> send) {
    sends.add(send);
    bytes += message.heapBytes();
    if (message.retain()) {
      lateRetained.incrementAndGet();
      retained.add(new EarlyRetained.Applied(message, false));
    }
  }

  /// Passes the collected messages to the first loop for delivery. Called after the store has
  /// applied a batch of commands.
  public void flush() {
    if (sends.isEmpty() && retained.isEmpty()) {
      return;
    }
    List<Consumer<Distributor>> batch = sends;
    Map<Loop, List<Runnable>> callbacks = pendingCallbacks;
    List<EarlyRetained.Applied> values = retained;
    inflow.execute(distributor.loop(), bytes, () -> send(batch, values, callbacks));
    retained = new ArrayList<>();
    sends = new ArrayList<>();
    pendingCallbacks = new HashMap<>();
    bytes = 0;
  }

  private void send(
      List<Consumer<Distributor>> batch,
      List<EarlyRetained.Applied> values,
      Map<Loop, List<Runnable>> callbacks) {
    distributor.loop().updateTime();
    for (Consumer<Distributor> message : batch) {
      try {
        message.accept(distributor);
      } catch (RuntimeException e) { // one failure must not block the remaining messages
        LOG.error("A message is lost because of an internal error", e);
      }
    }
    if (!values.isEmpty()) {
      try {
        distributor.repeatNewerRetained(values);
      } catch (RuntimeException e) { // a failure must not block the acknowledgements
        LOG.error("A retained value was not repeated because of an internal error", e);
      }
      lateRetained.addAndGet((int) -values.stream().filter(value -> !value.isEarly()).count());
    }
    distributor.flush();
    callbacks.forEach(
        (loop, tasks) -> loop.eventLoop().execute(() -> tasks.forEach(Runnable::run)));
  }
}
