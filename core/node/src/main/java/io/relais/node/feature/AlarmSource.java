package io.relais.node.feature;

import java.util.List;
import java.util.function.Supplier;

/// The alarms of a feature. An alarm of one of these kinds is cleared as soon as `troubles` no
/// longer reports its problem, regardless of the kind's `clearAfter`.
public record AlarmSource(List<AlarmKind> kinds, Supplier<List<Trouble>> troubles) {}
