/** Prints the costs of all sizes side by side, and how much they have grown. */
import { required } from '@windlass/base';
import { printResult, printTable } from '../parts/report.ts';
import type { Cost } from './costs.ts';

export type Size = { readonly applications: number; readonly costs: readonly Cost[] };

export function printCosts(title: string, costs: readonly Cost[]): void {
  printTable(
    title,
    costs.map(({ label, value }) => ({ cost: label, value })),
  );
}

/** A factor compares the last size with the one before it. */
export function printGrowth(sizes: readonly Size[]): void {
  const [previous, last] = sizes.slice(-2);
  if (previous === undefined || last === undefined) return;
  const rows = last.costs.map(({ label, group, value }, index) => {
    const getValue = ({ costs }: Size) => required(costs[index], label).value;
    const cells = sizes.map(
      (size) => [`${size.applications.toLocaleString('en')} applications`, getValue(size)] as const,
    );
    return { label, group, cells, factor: value / getValue(previous) };
  });
  printTable(
    'Costs by size',
    rows.map(({ label, cells, factor }) => ({ cost: label, ...Object.fromEntries(cells), factor })),
  );
  for (const [group, members] of Map.groupBy(rows, (row) => row.group)) {
    if (group === null) continue;
    const ours = Math.max(...members.map(({ factor }) => factor));
    printResult({ name: `growth.${group}`, ours, peer: null });
  }
}
