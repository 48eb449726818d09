// Prints the stats and tables of a dashboard as Grafana's own library shows them: node panels.js DASHBOARD <SERIES
// SERIES is JSON, with a list of {labels, samples} for the title of each panel.
const fs = require('fs');
const { window } = new (require('jsdom').JSDOM)('', { url: 'http://localhost' });
Object.assign(globalThis, { window, document: window.document });
globalThis.navigator ??= window.navigator;
const grafana = require('@grafana/data');
const { firstValueFrom, of } = require('rxjs');

/** The table that Grafana's data source makes of an instant query. */
function tableOf(series) {
  const names = [...new Set(series.flatMap((each) => Object.keys(each.labels)))].sort();
  const field = (name, type, read) => ({ name, type, values: series.map(read) });
  return grafana.toDataFrame({
    fields: [
      field('Time', 'time', (each) => each.samples[0].millis),
      ...names.map((name) => field(name, 'string', (each) => each.labels[name] ?? '')),
      field('Value', 'number', (each) => each.samples[0].value),
    ],
  });
}

function display(panel, table, field, row) {
  const config = { ...panel.fieldConfig.defaults };
  for (const { matcher, properties } of panel.fieldConfig.overrides) {
    if (grafana.getFieldMatcher(matcher)(field, table, [table])) {
      properties.forEach(({ id, value }) => (config[id] = value));
    }
  }
  return grafana.getDisplayProcessor({ field: { ...field, config }, theme: grafana.createTheme() })(field.values[row]);
}

async function print(panel, series) {
  let table = tableOf(series);
  for (const { id, options } of panel.transformations ?? []) {
    const transformer = Object.values(grafana.standardTransformers).find((each) => each.id === id);
    [table] = await firstValueFrom(of([table]).pipe(transformer.operator(options, { interpolate: (text) => text })));
  }
  for (let row = 0; row < table.length; row++) {
    const shown = (field) => display(panel, table, field, row);
    const text = (field) => grafana.formattedValueToString(shown(field));
    const value = table.fields.at(-1);
    const cells = table.fields.map((field) => `${field.config.displayName ?? field.name}=${text(field)}`);
    console.log(`${panel.title}: ${panel.type === 'stat' ? `${text(value)} ${shown(value).color}` : cells.join(', ')}`);
  }
}

(async () => {
  const answers = JSON.parse(fs.readFileSync(0));
  for (const panel of JSON.parse(fs.readFileSync(process.argv[2])).panels) {
    if (['stat', 'table'].includes(panel.type)) {
      await print(panel, answers[panel.title]);
    }
  }
  process.exit();
})();
