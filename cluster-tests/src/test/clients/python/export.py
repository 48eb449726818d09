"""A short program with the OpenTelemetry SDK. Its argument is the number of flushes; the environment configures the rest."""
import os
import sys

from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.metrics.view import ExponentialBucketHistogramAggregation, View

if os.environ.get("OTEL_EXPORTER_OTLP_PROTOCOL") == "grpc":
    from opentelemetry.exporter.otlp.proto.grpc.metric_exporter import OTLPMetricExporter
else:
    from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter

provider = MeterProvider(
    metric_readers=[PeriodicExportingMetricReader(OTLPMetricExporter())],
    views=[View(instrument_name="row.size", aggregation=ExponentialBucketHistogramAggregation())],
)
meter = provider.get_meter("work")
rows = meter.create_counter("rows", "{row}", "Rows that were copied.")
steps = meter.create_histogram("step.duration", "ms")
sizes = meter.create_histogram("row.size", "By")
queue = meter.create_gauge("queue.fill", "1")

for flush in range(1, int(sys.argv[1]) + 1):
    rows.add(flush, {"table": "orders"})
    rows.add(1, {"table": "users"})
    steps.record(7 * flush)
    sizes.record(10**flush)
    queue.set(0.5)
    provider.force_flush()
