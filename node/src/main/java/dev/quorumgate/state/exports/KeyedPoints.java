package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.List;

/** Data points of one metric, with one {@link DataPointKey} per point, in the same order. */
record KeyedPoints(MetricFamily family, List<DataPointKey> keys) {}
