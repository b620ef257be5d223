import { readFile } from 'node:fs/promises';
import { Check } from 'typebox/schema';
import { expect, it } from 'vitest';
import { formatRouteRoles, generateOpenapiDocument, routeRolesFile } from './generate-openapi.ts';
import { formatFileSchema } from './site/openapi/file-schema.ts';

/** Takes seconds, because it builds the whole API. */
const assembled = generateOpenapiDocument();

it('openapi.json matches the routes (npm run openapi --workspace @windlass/app-api)', async () => {
  const checkedIn: unknown = JSON.parse(
    await readFile(new URL('../openapi.json', import.meta.url), 'utf8'),
  );
  expect(checkedIn).toEqual(await assembled);
}, 120_000);

it("the command line's schema.json matches the bodies (the same command)", async () => {
  const file = new URL('../../cli/src/gen/schema.json', import.meta.url);
  expect(await readFile(file, 'utf8')).toBe(formatFileSchema());
});

it('lets editors accept a placeholder for every value of a file, but no other text', () => {
  const { definitions, ...root } = JSON.parse(formatFileSchema());
  const accepts = (schema: object, value: unknown) => Check({ ...schema, definitions }, value);
  const listScalars = (node: unknown): object[] => {
    if (typeof node !== 'object' || node === null) return [];
    const types = 'type' in node ? [node.type].flat() : [];
    const isScalar = types.some((type) => /^(?:string|integer|number|boolean)$/.test(String(type)));
    return isScalar ? [node] : Object.values(node).flatMap(listScalars);
  };
  const placeholder = `\${${'KEY'.repeat(30)}}`;
  expect(listScalars(definitions).length).toBeGreaterThan(300);
  expect(listScalars(definitions).filter((each) => !accepts(each, placeholder))).toEqual([]);
  const database = { database: placeholder, engine: placeholder, config: { [placeholder]: 1 } };
  expect(accepts(root, { items: [database] })).toBe(true);
  for (const wrong of [{ engine: 'oracle' }, { engine: 1 }, { replicas: 'two' }, { database: 'A' }])
    expect(accepts(root, { ...database, ...wrong })).toBe(false);
});

it('every operation has a unique ID, a summary, a tag and a problem document', async () => {
  const { paths } = await assembled;
  const operations = Object.values(paths).flatMap((methods) => Object.values(methods));
  expect(operations.length).toBeGreaterThanOrEqual(24);
  expect(new Set(operations.map(({ operationId }) => operationId)).size).toBe(operations.length);
  const text = expect.stringMatching(/\S/);
  for (const operation of operations) {
    expect(operation).toMatchObject({ operationId: text, summary: text });
    expect(operation.tags).toHaveLength(1);
    if (['ping', 'getLoginMethod'].includes(operation.operationId)) continue;
    expect(operation.responses['401']?.content).toHaveProperty('application/problem+json');
  }
}, 120_000);

it("the clients' table of roles matches the routes (the same command)", async () => {
  expect(await readFile(routeRolesFile, 'utf8')).toBe(formatRouteRoles(await assembled));
}, 120_000);

it('describes each pattern in words, like the errors do', async () => {
  const schemas = withPattern(await assembled);
  expect(schemas.length).toBeGreaterThan(100);
  expect(schemas.filter((schema) => schema['x-form'] === undefined)).toEqual([]);
}, 120_000);

it('has no defaults in bodies, because generated clients would send them as values', async () => {
  const { paths, components } = await assembled;
  const operations = Object.values(paths).flatMap((methods) => Object.values(methods));
  const schemas = [components.schemas, operations.map(({ requestBody }) => requestBody)];
  expect(JSON.stringify(schemas).match(/.{80}"default":/g)).toBeNull();
}, 120_000);

type Schema = Readonly<Record<string, unknown>>;

function withPattern(node: unknown): readonly Schema[] {
  if (typeof node !== 'object' || node === null) return [];
  const inner = Object.values(node).flatMap(withPattern);
  return 'pattern' in node && typeof node.pattern === 'string' ? [{ ...node }, ...inner] : inner;
}
