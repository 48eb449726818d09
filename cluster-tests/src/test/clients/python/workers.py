"""Counts 100 rows, and then one in each of ten forked workers."""

import multiprocessing

from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader

provider = MeterProvider(metric_readers=[PeriodicExportingMetricReader(OTLPMetricExporter())])
rows = provider.get_meter("etl").create_counter("rows")


def count(number: int) -> None:
    rows.add(number)
    provider.force_flush()


count(100)
for _ in range(10):
    worker = multiprocessing.get_context("fork").Process(target=count, args=(1,))
    worker.start()
    worker.join()
