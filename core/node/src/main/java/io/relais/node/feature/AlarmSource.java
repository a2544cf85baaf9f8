package io.relais.node.feature;

import java.util.List;
import java.util.function.Supplier;

/// The alarms of a feature. One of these kinds ends as soon as its trouble is missing.
public record AlarmSource(List<AlarmKind> kinds, Supplier<List<Trouble>> troubles) {}
