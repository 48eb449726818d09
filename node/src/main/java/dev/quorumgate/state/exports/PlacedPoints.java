package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PointPlace;
import java.util.List;

/** Some points of a metric, with one place for each. */
record PlacedPoints(MetricFamily family, List<PointPlace> places) {}
