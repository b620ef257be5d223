/** The response to `?dryRun=server`. */
import { risks } from '@windlass/deployment-model';
import { type Static, Type } from 'typebox';
import { dryRunProperties, problemSchema } from '../../common/http/dry-run.ts';
import { nullableText, oneOf } from '../../common/http/schemas/primitives.ts';
import { warningsSchema } from './findings.ts';
import { dataWarningSchema } from './release.ts';

/** Differences between two specs, in readable form. */
export function specChangesSchema(description: string) {
  const change = Type.Object({
    field: Type.String({ description: 'Such as `image` or `env.DB_URL`.' }),
    before: nullableText('Null if the field is not set.'),
    after: nullableText('Null if the field is not set.'),
  });
  return Type.Array(change, { description });
}

function manifestSchema(description: string) {
  return Type.Unsafe<unknown>({
    type: ['object', 'null'],
    additionalProperties: true,
    description,
  });
}

export const dryRunSchema = Type.Object(
  {
    ...dryRunProperties,
    problems: Type.Array(
      Type.Object({
        ...problemSchema.properties,
        risk: Type.Optional(
          oneOf('Only with the code `unsafe-change`: what `acceptRisk` must list.', risks),
        ),
      }),
    ),
    changes: specChangesSchema('What would change in the spec.'),
    warnings: Type.Optional(
      warningsSchema(
        "The findings of the preflight check. For an adoption: what stays on the Deployment, but isn't in the spec.",
      ),
    ),
    runsRelease: Type.Optional(
      Type.Boolean({ description: 'Whether the `release` command would run first.' }),
    ),
    rollbackTarget: Type.Optional(
      Type.Object(
        {
          revision: Type.Integer(),
          warning: nullableText('Null unless that revision crashed, or was never healthy.'),
        },
        {
          description: 'Only for a rollback: the revision that it would restore, if there is one.',
        },
      ),
    ),
    volumeClaims: Type.Optional(
      Type.Array(
        Type.Object({
          name: Type.String(),
          managed: Type.Boolean({
            description: 'Whether Windlass created it, and so may delete it.',
          }),
          usedBy: Type.Array(Type.String()),
        }),
        {
          description:
            'For a deletion, also a past one: the claims that exist, and other users. Absent if they cannot be read.',
        },
      ),
    ),
    dataWarning: Type.Optional(dataWarningSchema),
    manifest: manifestSchema(
      'The Deployment that would be sent; null for a deletion, an adoption or an unadoption.',
    ),
    service: manifestSchema('The Service that would be sent; null if the spec has none.'),
    ingress: manifestSchema(
      'The Ingress that would be sent, or else the HTTPRoute; null if the spec has none.',
    ),
    diff: Type.Array(
      Type.Object({
        object: Type.String({ description: 'The kind, such as `Deployment` or `Service`.' }),
        path: Type.String({ description: 'For example `spec.replicas`.' }),
        before: Type.Unsafe<unknown>({ description: 'Null if the field does not exist.' }),
        after: Type.Unsafe<unknown>({ description: 'Null if the field does not exist.' }),
      }),
      { description: 'What would change in the cluster, sorted by path.' },
    ),
  },
  { $id: 'DryRun', description: 'The result of a dry run. Nothing was changed.' },
);
export type DryRun = Static<typeof dryRunSchema>;
