package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.List;

/** Some points of a metric, with one place for each. */
record KeyedPoints(MetricFamily family, List<DataPointKey> places) {}
