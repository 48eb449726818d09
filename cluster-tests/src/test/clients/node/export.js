// A short program with the OpenTelemetry SDK. Its argument is the number of flushes; the environment configures the rest.
const { AggregationType, MeterProvider, PeriodicExportingMetricReader } = require('@opentelemetry/sdk-metrics');
const { defaultResource, detectResources, envDetector, hostDetector, processDetector } = require('@opentelemetry/resources');

const exporters = { grpc: 'grpc', 'http/json': 'http', 'http/protobuf': 'proto' };
const { OTLPMetricExporter } = require(
  '@opentelemetry/exporter-metrics-otlp-' + exporters[process.env.OTEL_EXPORTER_OTLP_PROTOCOL ?? 'http/protobuf']);

async function main() {
  // These are the detectors of NodeSDK, which takes three times as long to load.
  const resource = defaultResource().merge(detectResources({ detectors: [envDetector, processDetector, hostDetector] }));
  const provider = new MeterProvider({
    resource,
    readers: [new PeriodicExportingMetricReader({ exporter: new OTLPMetricExporter() })],
    views: [{ instrumentName: 'row.size', aggregation: { type: AggregationType.EXPONENTIAL_HISTOGRAM } }],
  });
  const meter = provider.getMeter('work');
  const rows = meter.createCounter('rows', { unit: '{row}', description: 'Rows that were copied.' });
  const steps = meter.createHistogram('step.duration', { unit: 'ms' });
  const sizes = meter.createHistogram('row.size', { unit: 'By' });
  const queue = meter.createGauge('queue.fill', { unit: '1' });

  for (let flush = 1; flush <= Number(process.argv[2]); flush++) {
    rows.add(flush, { table: 'orders' });
    rows.add(1, { table: 'users' });
    steps.record(7 * flush);
    sizes.record(10 ** flush);
    queue.record(0.5);
    await provider.forceFlush();
  }
  await provider.shutdown();
}

main();
