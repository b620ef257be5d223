import { expect, it } from 'vitest';
import { toYaml } from './output.ts';

it('quotes strings that YAML 1.1 parsers, such as kubectl, would read as another type', () => {
  expect(toYaml(['on', '12:30', '0o7', 'web'])).toBe('- "on"\n- "12:30"\n- "0o7"\n- web\n');
});
