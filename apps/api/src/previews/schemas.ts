import { previewStates } from '@windlass/team-store';
import { type Static, Type } from 'typebox';
import {
  idempotencyKey,
  label,
  nullableText,
  nullableTimestamp,
  oneOf,
  reference,
} from '../common/http/schemas/primitives.ts';

/** Leaves room for a prefix such as `api-` in the first label of a host, which has at most 63. */
const nameLengthMax = 40;

const previewSchema = Type.Object(
  {
    pool: Type.String(),
    namespace: Type.String(),
    state: oneOf(
      'opening: a worker checks that it is empty. closing: it is being cleaned up. occupied: it has objects that no known preview created, so it is neither lent nor cleaned up.',
      previewStates,
    ),
    id: nullableText('Send it in `X-Preview-ID`. A later preview of this name gets another ID.'),
    name: nullableText('Unique in the pool.'),
    host: nullableText("The name under the pool's wildcard."),
    url: nullableText('The URL of one of its Ingresses, preferably at `host`; null: it has none.'),
    createdBy: nullableText('Who opened it.'),
    createdAt: nullableTimestamp('When it was opened.'),
    expiresAt: nullableTimestamp('When it is closed, unless it is renewed.'),
    leftovers: Type.Array(Type.String(), {
      description: 'What keeps the namespace closing or occupied.',
    }),
  },
  {
    $id: 'Preview',
    description: "A namespace of a pool. The preview's fields are null if it isn't lent.",
  },
);
export type Preview = Static<typeof previewSchema>;

export const previewSchemas = [
  previewSchema,
  Type.Object(
    { items: Type.Array(reference<Preview>('Preview')) },
    { $id: 'PreviewList', description: 'The namespaces of your pools.' },
  ),
];

export const previewParams = Type.Object({
  pool: label('Name of the pool.'),
  name: Type.String({ ...label('Name of the preview, such as pr-481.'), maxLength: nameLengthMax }),
});

const opener = idempotencyKey(
  'A random ID that one client sends with all its requests to open the preview, and to abandon it.',
);
export const openQuery = Type.Object(
  { opener: Type.Optional(opener) },
  { additionalProperties: false },
);
export const abandonBody = Type.Object({ opener }, { additionalProperties: false });
