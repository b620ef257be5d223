import { expect, it } from 'vitest';
import { parseModule } from '../syntax.ts';
import { returnTypeFindings } from './return-types.ts';

it.each([
  ['a declaration', 'a.ts', 'export function open() {}'],
  ['an arrow function', 'a.ts', 'export const open = async () => 1;'],
  ['a function expression', 'a.ts', 'export const open = function () {};'],
  ['a default export', 'a.ts', 'export default function open() {}'],
  ['a function in a list of exports', 'a.ts', 'function open() {}\nexport { open as start };'],
  ['a hook', 'a.tsx', 'export function useRows() {}'],
  ['a capitalized function without JSX', 'a.ts', 'export function Open() {}'],
  [
    'a factory whose result has no name',
    'a.ts',
    'export function open() {}\nlet store: ReturnType<typeof open>;',
  ],
  [
    'a function of which only the parameters have a name',
    'a.ts',
    'export function open() {}\ntype Options = Parameters<typeof open>;',
  ],
  ['a function that only uses a schema', 'a.ts', 'export const a = () => ({ b: Type.Null() });'],
])('requires the return type of %s', (_what, path, text) => {
  expect(returnTypeFindings(parseModule(path, text))).toMatchObject([{ path, line: 1 }]);
});

it.each([
  ['a function with a return type', 'a.ts', 'export function open(): void {}'],
  ['a constant with a type', 'a.ts', 'export const open: Open = () => 1;'],
  ['a function that is not exported', 'a.ts', "function open() {}\nexport { open } from './b';"],
  ['a component', 'a.tsx', 'export function Page() { return <main />; }'],
  [
    'a factory whose result has a name',
    'a.ts',
    'type Store = Awaited<ReturnType<typeof open>>;\nexport async function open() {}',
  ],
  ['a schema builder', 'a.ts', 'export function list() { return Type.Array(item); }'],
  ['a schema builder without a block', 'a.ts', 'export const text = () => Type.String();'],
])('accepts %s', (_what, path, text) => {
  expect(returnTypeFindings(parseModule(path, text))).toEqual([]);
});
