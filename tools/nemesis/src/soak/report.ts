/** The slopes as a table, and the measurements as a chart. Pure. */
import { formatTable } from '@windlass/base';
import { getTolerance, type Trend, warmUpShare } from './growth.ts';

const formatSlope = ({ perHour }: Trend) =>
  `${perHour < 0 ? '' : '+'}${perHour.toFixed(Math.abs(perHour) < 10 ? 1 : 0)}/h`;

/** One row for each subject. */
export function formatTrends(trends: readonly Trend[]): readonly string[] {
  const rows = [...Map.groupBy(trends, ({ subject }) => subject)].map(([subject, own]) => [
    subject,
    ...own.map((each) => `${each.measure} ${formatSlope(each)}${each.isGrowing ? ' GROWS' : ''}`),
  ]);
  return formatTable(rows);
}

const panel = { width: 280, height: 150, plotWidth: 256, plotHeight: 100, columns: 3 };

/** One panel for each measure, with a line for each subject. Growing ones are red. */
export function drawTrends(trends: readonly Trend[], minutes: number): string {
  const { width, height, plotWidth, plotHeight, columns } = panel;
  const panels = [...Map.groupBy(trends, ({ measure }) => measure)].map(([measure, own], index) => {
    const values = own.flatMap(({ points }) => points.map(({ value }) => value));
    const top = Math.ceil(Math.max(getTolerance(measure), ...values));
    const lines = own.map(({ points, isGrowing, subject }) => {
      const path = points.map(({ minute, value }) =>
        [(minute / minutes) * plotWidth, (1 - value / top) * plotHeight].map(Math.round).join(),
      );
      return `<polyline points="${path.join(' ')}" stroke="${isGrowing ? '#cf222e' : '#0969da'}"><title>${subject}</title></polyline>`;
    });
    const steepest = own.reduce((left, right) => (right.perHour > left.perHour ? right : left));
    return `<g transform="translate(${16 + (index % columns) * width} ${72 + Math.floor(index / columns) * height})">
<text y="-8">${measure}, 0 to ${top}</text><text y="${plotHeight + 14}" font-size="11" fill="#59636e">steepest: ${steepest.subject}, ${formatSlope(steepest)}</text>
<rect width="${plotWidth * warmUpShare}" height="${plotHeight}" fill="#eaeef2"/><rect width="${plotWidth}" height="${plotHeight}" fill="none" stroke="#d1d9e0"/>
<g fill="none" opacity="0.7">${lines.join('')}</g></g>`;
  });
  const total = 56 + Math.ceil(panels.length / columns) * height;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 860 ${total}" font-family="system-ui, sans-serif" font-size="14">
<rect width="860" height="${total}" fill="#fff"/>
<text x="16" y="28" font-weight="600">${Math.round(minutes)} minutes of the soak test, with one line for each process. The warm-up is grey.</text>
${panels.join('\n')}
</svg>\n`;
}
