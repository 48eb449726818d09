"""Copies the tables in its arguments, with one export for each, and prints its true values. See SdkMatrixTest."""
import os
import sys

from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.metrics import Observation
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.resources import Resource

custom = Resource({"service.name": os.environ["OTEL_SERVICE_NAME"]})
provider = MeterProvider(
    resource=custom if os.environ["RESOURCE"] == "custom" else None,
    metric_readers=[PeriodicExportingMetricReader(OTLPMetricExporter())],
)
meter = provider.get_meter("tables")
rows, steps, sizes = meter.create_counter("rows"), meter.create_histogram("steps"), meter.create_gauge("size")
seen = 0
meter.create_observable_counter("seen", [lambda options: [Observation(seen)]])

for table in sys.argv[1:]:
    if seen:
        provider.force_flush()
    seen += 10
    size = len(table)
    print(f"seen_total - 10\nsteps_count {table} 1\nsteps_sum {table} {size}\nsize {table} {size}\nrows_total {table} {size}")
    steps.record(size, {"table": table})
    sizes.set(size, {"table": table})
    rows.add(size, {"table": table})
provider.shutdown()
