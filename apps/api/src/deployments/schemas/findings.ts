/** The warnings and errors of deployments, with their codes. */
import { type RevisionError, type Warning, warningCodes } from '@windlass/deployment-model';
import { revisionCodes } from '@windlass/deployment-model/revision-codes';
import { Type } from 'typebox';
import { nextSteps, schemaFor } from '../../common/http/schemas/diagnosis.ts';
import {
  codeOf,
  nullableText,
  oneOf,
  openCodeOf,
  reference,
} from '../../common/http/schemas/primitives.ts';

type PublicWarning = Omit<Warning, 'severity' | 'certificate'>;

export const warningSchema = schemaFor<PublicWarning>()(
  Type.Object(
    {
      code: codeOf('What it is about. Later versions may add codes.', warningCodes),
      field: Type.String({
        description: 'A path in the spec, or an object such as `Secret/shop`.',
      }),
      parameters: Type.Optional(
        Type.Object(
          {
            keys: Type.Optional(Type.Array(Type.String())),
            state: Type.Optional(Type.String({ description: 'Such as `expired` or `expiring`.' })),
            hosts: Type.Optional(Type.Array(Type.String())),
            from: Type.Optional(nullableText('The claim, database or port before the change.')),
            to: Type.Optional(nullableText('The claim, database or port after the change.')),
            claim: Type.Optional(Type.String()),
            caller: Type.Optional(Type.String({ description: 'The name of a deployment.' })),
            port: Type.Optional(
              Type.String({ description: 'Such as `8080`, `53/UDP` or `http`.' }),
            ),
            container: Type.Optional(Type.String()),
            variable: Type.Optional(Type.String()),
            reference: Type.Optional(Type.String({ description: 'The NAME in `$(NAME)`.' })),
          },
          { description: 'The meaning of each code names its parameters.' },
        ),
      ),
      message: Type.String({ description: 'For people. Its wording can change.' }),
    },
    { $id: 'DeploymentWarning', description: 'A problem that does not stop a change.' },
  ),
);

export function warningsSchema(description: string) {
  return Type.Array(reference<PublicWarning>('DeploymentWarning'), { description });
}

const errorObjectSchema = schemaFor<RevisionError>()(
  Type.Object({
    code: openCodeOf('The cause. Later versions may add codes.', revisionCodes),
    message: Type.String({ description: 'For people. Its wording can change.' }),
    parameters: Type.Optional(
      Type.Object({
        quota: oneOf(
          'A ResourceQuota is the cause. exceeded: it has no room. failed: it requires requests or limits.',
          ['exceeded', 'failed'],
        ),
      }),
    ),
    next: Type.Optional(nextSteps),
  }),
);

export function revisionErrorSchema(description: string) {
  const type = ['object', 'null'];
  return Type.Unsafe<RevisionError | null>({ ...errorObjectSchema, type, description });
}
