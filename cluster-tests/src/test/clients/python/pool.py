"""Forks four workers before its first export. Together they count 4,000 rows."""

import multiprocessing

from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader

provider = MeterProvider(metric_readers=[PeriodicExportingMetricReader(OTLPMetricExporter())])
rows = provider.get_meter("etl").create_counter("rows")


def count(number: int) -> None:
    rows.add(number)
    provider.force_flush()


rows.add(0)  # so that the series exists
for share in (900, 1000, 1100, 1000):
    worker = multiprocessing.get_context("fork").Process(target=count, args=(share,))
    worker.start()
    worker.join()
