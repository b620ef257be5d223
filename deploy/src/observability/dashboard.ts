/** The graphs in Grafana's JSON model. */
import { areas } from './alerts.ts';
import { type Graph, graphs, variables } from './graphs.ts';

/** In the units of Grafana's grid. */
const gridWidth = 24;
const graphHeight = 8;

const datasource = { type: 'prometheus', uid: '${datasource}' };

export const dashboard = {
  uid: 'windlass',
  title: 'Windlass',
  tags: ['windlass'],
  schemaVersion: 39,
  time: { from: 'now-3h', to: 'now' },
  refresh: '30s',
  // All graphs show the pointer's time.
  graphTooltip: 1,
  templating: {
    list: [
      { name: 'datasource', type: 'datasource', query: 'prometheus' },
      ...variables.map(createVariable),
    ],
  },
  panels: renderLayout().map((panel, index) => ({ id: index + 1, ...panel })),
};

function createVariable(name: string) {
  return {
    name,
    type: 'query',
    datasource,
    query: `label_values(windlass_build_info, ${name})`,
    // Refreshes whenever the time range changes.
    refresh: 2,
    multi: true,
    includeAll: true,
    // Also matches if there is no such label.
    allValue: '.*',
    current: { text: 'All', value: '$__all' },
  };
}

function renderLayout(): readonly object[] {
  const panels: object[] = [];
  let y = 0;
  for (const area of areas) {
    const title = `${area.charAt(0).toUpperCase()}${area.slice(1)}`;
    panels.push({ type: 'row', title, collapsed: false, gridPos: { x: 0, y, w: gridWidth, h: 1 } });
    const columns = graphs[area].length % 4 === 0 ? 4 : 3;
    const w = gridWidth / columns;
    for (const [index, graph] of graphs[area].entries()) {
      const top = y + 1 + Math.floor(index / columns) * graphHeight;
      const gridPos = { x: (index % columns) * w, y: top, w, h: graphHeight };
      panels.push({ ...toPanel(graph), gridPos });
    }
    y += 1 + Math.ceil(graphs[area].length / columns) * graphHeight;
  }
  return panels;
}

function toPanel({ title, unit, lines }: Graph) {
  return {
    type: 'timeseries',
    title,
    datasource,
    fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
    targets: Object.entries(lines).map(([legendFormat, expr], index) => ({
      refId: String.fromCodePoint(0x41 + index),
      expr,
      legendFormat,
    })),
  };
}
