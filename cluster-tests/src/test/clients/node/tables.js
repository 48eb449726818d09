// Copies the tables in its arguments, with one export for each, and prints its true values. See SdkMatrixTest.
const { MeterProvider, PeriodicExportingMetricReader } = require('@opentelemetry/sdk-metrics');
const resources = require('@opentelemetry/resources');
const { OTLPMetricExporter } = require('@opentelemetry/exporter-metrics-otlp-proto');

async function main() {
  const detectors = [resources.envDetector, resources.processDetector, resources.hostDetector]; // those of NodeSDK
  const resource = process.env.RESOURCE === 'custom'
    ? resources.resourceFromAttributes({ 'service.name': process.env.OTEL_SERVICE_NAME })
    : resources.defaultResource().merge(resources.detectResources({ detectors }));
  const provider = new MeterProvider({ resource, readers: [new PeriodicExportingMetricReader({ exporter: new OTLPMetricExporter() })] });
  const meter = provider.getMeter('tables');
  const [rows, steps, sizes] = [meter.createCounter('rows'), meter.createHistogram('steps'), meter.createGauge('size')];
  let seen = 0;
  meter.createObservableCounter('seen').addCallback((result) => result.observe(seen));

  for (const table of process.argv.slice(2)) {
    if (seen) await provider.forceFlush();
    seen += 10;
    const size = table.length;
    console.log(`seen_total - 10\nsteps_count ${table} 1\nsteps_sum ${table} ${size}\nsize ${table} ${size}\nrows_total ${table} ${size}`);
    steps.record(size, { table });
    sizes.record(size, { table });
    rows.add(size, { table }); // usually in the millisecond of the export
  }
  await provider.shutdown();
}

main();
