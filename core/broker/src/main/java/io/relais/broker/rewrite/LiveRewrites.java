package io.relais.broker.rewrite;

/// The current rewrite rules, which can change while clients are connected.
///
/// Owner: any thread.
public final class LiveRewrites {
  private volatile Rewrites now = Rewrites.NONE;

  public Rewrites now() {
    return now;
  }

  public void set(Rewrites rules) {
    now = rules;
  }
}
