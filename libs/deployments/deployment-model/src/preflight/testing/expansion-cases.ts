/** The part of cases.ts about `$(NAME)` in variables. */
import type { Case } from './judge.ts';
import { toHostVariable } from './spellings.ts';

const side = { name: 'side', image: 'side:1' };
const dbHost = { name: 'HOST', value: 'db' };
const url = (value = 'pg://$(HOST)') => ({ name: 'URL', value });
const tooEarly = { env: [url(), dbHost] };
const importing = (prefix = '') => ({
  ...tooEarly,
  envFrom: [{ prefix, secretRef: { name: 'a' } }],
});
const withKey = (key: string) => ({ objects: { 'Secret/a': { keys: [key] } } });
const containers = [{ name: 'web', image: 'shop:1', ...tooEarly }];
const addedByOthers = { edits: { Deployment: { spec: { template: { spec: { containers } } } } } };
const unexpanded = 'warning env';
export const expansions: Case[] = [
  ['a reference precedes its variable', unexpanded, {}, tooEarly],
  ['a reference follows its variable', 'ok', tooEarly, { env: [dbHost, url()] }],
  [
    'it precedes a database',
    unexpanded,
    {},
    { env: [url('$(DB)'), toHostVariable('orders-aaaaa')] },
  ],
  ['a sidecar has that order', unexpanded, {}, { containers: [{ ...side, ...tooEarly }] }],
  [
    'an init container has that order',
    unexpanded,
    {},
    { initContainers: [{ ...side, ...tooEarly }] },
  ],
  ['a variable refers to itself', unexpanded, {}, { env: [url('$(URL)/a')] }],
  ['the reference is escaped', 'ok', {}, { env: [url('$$(HOST)'), dbHost] }],
  ['it follows an escaped dollar', unexpanded, {}, { env: [url('$$$(HOST)'), dbHost] }],
  ['no variable has the name', 'ok', {}, { env: [url('$(date)'), dbHost] }],
  [
    'only a sidecar has the name',
    'ok',
    {},
    { env: [url()], containers: [{ ...side, env: [dbHost] }] },
  ],
  ['an argument has the reference', 'ok', {}, { args: ['$(HOST)'], env: [dbHost] }],
  ['envFrom has the name too', 'ok', {}, importing(), withKey('HOST')],
  ['envFrom has it with a prefix', 'ok', {}, importing('HO'), withKey('ST')],
  ['envFrom has other names', unexpanded, {}, importing(), withKey('PORT')],
  ['envFrom is unknown', 'ok', {}, importing()],
  ['envFrom has another prefix', unexpanded, {}, importing('APP_')],
  ['a patch appends the variable', unexpanded, { env: [url()] }, {}, { patch: tooEarly }],
  ['others have appended it', unexpanded, { env: [url()] }, { env: [url()] }, addedByOthers],
];
