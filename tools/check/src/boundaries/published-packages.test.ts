/**
 * The import rule lets any library use `shared`. But other programs install these three packages,
 * and must not get our logs, metrics or servers with them.
 */
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { readSourceTree } from '../source-tree.ts';
import { readWorkspace } from '../workspace.ts';
import { reachableFrom } from './declarations.ts';

const { projects } = readWorkspace(readSourceTree(resolve(import.meta.dirname, '../../../..')));
const byName = new Map(projects.map((project) => [project.name, project]));

it.each([
  ['@windlass/api-client', ['eventsource-parser', 'openapi-fetch']],
  ['@windlass/lock-client', ['@bufbuild/protobuf', '@grpc/grpc-js']],
  [
    '@windlass/kinesis-consumer',
    ['@aws-sdk/client-dynamodb', '@aws-sdk/client-kinesis', '@smithy/node-http-handler'],
  ],
])('%s depends only on the packages that it needs', (name, needed) => {
  const published = projects.filter((project) => project.name === name);
  const ours = [name, ...published.flatMap((project) => [...reachableFrom(project, byName)])];
  const all = ours.flatMap((each) => [...(byName.get(each)?.dependencies.keys() ?? [])]);
  // All of them contain `base`, which needs `uuid`.
  expect(new Set(all.filter((each) => !byName.has(each)))).toEqual(new Set([...needed, 'uuid']));
});
