/**
 * `all`: runs the command of each section of docs/internals/benchmark-notes.md, and writes its
 * figures. The notes have the labels and the targets. The chart and the figures of the users' page,
 * docs/benchmarks.md, are derived from the notes.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { succeed } from '@windlass/testkit';
import { runBench } from './against.ts';
import { UsageError } from './parts/bench-options.ts';
import { repository } from './parts/image.ts';
import { type BenchResult, findSkipReason, parseResults } from './parts/report.ts';

const notes = join(repository, 'docs/internals/benchmark-notes.md');
const page = join(repository, 'docs/benchmarks.md');
const chart = join(repository, 'docs/images/benchmarks.svg');
const commandLine = /^`npm run bench -- (.+?)`.*/m;

/** @param only names of benchmarks; default: all */
export async function publish(only: readonly string[]): Promise<void> {
  const sections = readFileSync(notes, 'utf8').split(/^(?=## )/m);
  const names = sections.flatMap((section) => findCommand(section).slice(0, 1));
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new UsageError(`${unknown} is not one of ${names.join(', ')}`);
  const git = async (...args: string[]) => (await succeed('git', args, { cwd: repository })).trim();
  if (await git('status', '--porcelain', ':!*.md', ':!docs'))
    throw new UsageError('commit your code first');
  const stamp = `${new Date().toISOString().slice(0, 10)}, commit ${await git('rev-parse', '--short=8', 'HEAD')}`;
  for (const [index, section] of sections.entries()) {
    const argv = findCommand(section);
    if (!argv[0] || (only.length > 0 && !only.includes(argv[0]))) continue;
    const output = await runBench(repository, argv);
    sections[index] = fillSection(section, output).replace(
      commandLine,
      `\`npm run bench -- $1\`, ${stamp}.`,
    );
    const text = sections.join('').replace(/(?<=^Machine: ).*/m, `${output.split('\n')[0]}.`);
    writeFileSync(notes, text);
    writeFileSync(page, copyFigures(readFileSync(page, 'utf8'), text));
    writeFileSync(chart, drawChart(text));
  }
}

/** The arguments of a section's benchmark. Never `all`, which would start itself without end. */
export function findCommand(section: string): readonly string[] {
  const argv = commandLine.exec(section)?.[1]?.split(' ') ?? [];
  return argv[0] === 'all' ? [] : argv;
}

/** A row names its result in a comment, and a whole table its title. */
export function fillSection(section: string, output: string): string {
  const results = new Map(parseResults(output).map((result) => [result.name, result]));
  return section
    .replaceAll(/^(\|[^|]*<!-- (\S+).*? \|)(.*?)\|.*/gm, (_, label, name, target) => {
      const reason = findSkipReason(output, name);
      if (reason !== null) return `${label}${target}| skipped: ${reason} |`;
      const cells = toCells(required(results.get(name), `the result ${name}`), target);
      return `${label}${target}| ${cells.join(' | ')} |`;
    })
    .replaceAll(/^<!-- (.+) -->\n\n(?:\|.*\n)*/gm, (_, title) => {
      const table = `${output}\n`.split(`\n${title}`)[1]?.match(/^(?:\|.*\n)+/m)?.[0];
      return `<!-- ${title} -->\n\n${required(table, `the table ${title}`)}`;
    });
}

/** @param target such as `≥ 0.6`: for the ratio, or for our figure if there is no peer */
function toCells({ ours, peer, ratio, low, high, cpuUs, peerCpuUs }: BenchResult, target: string) {
  const [sign, limit] = target.trim().split(' ');
  const value = ratio ?? ours;
  const isMissed = sign === '≥' ? value < Number(limit) : value > Number(limit);
  const judged = isMissed ? `**${value}**` : value;
  if (peer === null) return [judged];
  return [
    ours,
    peer,
    low ? `${judged} (${low} to ${high})` : judged,
    cpuUs ? `${cpuUs} / ${peerCpuUs}` : '',
  ];
}

/** Gives the users' page the dates and the machine of the notes, and each row its result's figures. */
export function copyFigures(pageText: string, notesText: string): string {
  const dates = new Set(notesText.match(/(?<=^`npm run bench -- .+`, )[\d-]+/gm));
  const machine = required(notesText.match(/(?<=^Machine: ).*/m)?.[0], 'the machine');
  return pageText
    .replace(/^Measured on .*/m, `Measured on ${[...dates].toSorted().join(' and ')}: ${machine}`)
    .replaceAll(/^(\|[^|]*<!-- (\S+) --> \|).*/gm, (_, label, name) => {
      const row = notesText.split('\n').find((line) => line.includes(`<!-- ${name} `));
      const cells = required(row, `the result ${name}`).replaceAll('**', '').split('|');
      const [ours, peer = '', ratioWithInterval = ''] = cells.slice(3).map((cell) => cell.trim());
      return `${label} ${ours} | ${peer} | ${ratioWithInterval.split(' ')[0]} |`;
    });
}

/**
 * One bar for each row with `rate:` or `time:`, and a label, in its comment. A bar is only blue if
 * its whole interval is faster than the peer.
 */
export function drawChart(text: string): string {
  const rows = [...text.matchAll(/ (rate|time): (.+) -->.*\| \**([\d.]+)\** \((\S+) to (\S+)\)/g)];
  const bars = rows.map(([, kind, label, ...figures], index) => {
    const [speed = 0, ...ends] = figures.map((each) => Number(each) ** (kind === 'time' ? -1 : 1));
    const [width, from = 0, to = 0] = [speed, ...ends].map((each) => Math.round(each * 120));
    return `<g transform="translate(490 ${48 + index * 28})"><text x="-474" y="15">${label}</text>
  <rect width="${width}" height="20" fill="${Math.min(...ends) > 1 ? '#54aeff' : '#afb8c1'}"/><path d="M${from} 10H${to}" stroke="#1f2328"/>
  <text x="${Math.max(from, to, 120) + 8}" y="15">${speed.toFixed(2)}×</text></g>`;
  });
  const height = 56 + bars.length * 28;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 860 ${height}" font-family="system-ui, sans-serif" font-size="14">
<rect width="860" height="${height}" fill="#fff"/>
<text x="16" y="28" font-weight="600">Speed relative to the peer, with 95 % confidence intervals (higher is better)</text>
${bars.join('\n')}
<path d="M610 40V${height - 8}" stroke="#59636e" stroke-dasharray="3 3"/>
</svg>\n`;
}
