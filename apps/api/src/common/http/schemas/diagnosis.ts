/** The schemas of a diagnosis, which the overview and several systems return. */
import {
  type Diagnosis,
  externalCauses,
  type NextStep,
  type StepAction,
  stepActions,
} from '@windlass/diagnosis';
import { teamRoles } from '@windlass/team-model';
import { type Static, type TSchema, Type } from 'typebox';
import { codeOf, nullableText, nullableTimestamp, oneOf, timestamp } from './primitives.ts';

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };
type IfSame<Left, Right> = [Left, Right] extends [Right, Left] ? unknown : never;

/** Accepts only a schema whose values have exactly the type `Model`. */
type SchemaCheck<Model> = <Schema extends TSchema>(
  schema: Schema & IfSame<DeepReadonly<Static<Schema>>, DeepReadonly<Model>>,
) => Schema;

/** Returns the schema unchanged. Compiles only if the schema matches the type `Model`. */
export function schemaFor<Model>(): SchemaCheck<Model> {
  return (schema) => schema;
}

const optionalText = (description: string) => Type.Optional(Type.String({ description }));

const stepSchema = schemaFor<NextStep>()(
  Type.Object(
    {
      action: codeOf<StepAction>('What to do. Clients should ignore unknown actions.', stepActions),
      label: Type.String({
        description: 'A label for a link or button, such as `Roll back to revision 40`.',
      }),
      target: Type.Optional(
        Type.Object(
          {
            kind: oneOf('The kind of resource.', ['deployment', 'database', 'secret']),
            name: Type.String({ description: 'The identifier, or the name of a secret.' }),
            namespace: Type.String(),
          },
          { description: 'In a diagnosis, the default is its resource.' },
        ),
      ),
      condition: optionalText(
        'When to take this step, such as `only if that installation is permanently lost`. Always show it with the step.',
      ),
      revision: Type.Optional(
        Type.Integer({
          description:
            'For `compare`, `logs` and `rollback`. A rollback without it only restores the pods.',
        }),
      ),
      acceptRisk: optionalText('For `rollback`: the risks to accept, separated by commas.'),
      previous: Type.Optional(
        Type.Boolean({ description: 'For `logs`: read the logs of the crashed container.' }),
      ),
      id: optionalText('The operation, dead letter, run, job or installation.'),
      path: optionalText('For `runbook`: its path on this server.'),
      key: optionalText('For `set-secret`.'),
      engine: optionalText('For `create`.'),
      storage: optionalText('For `grow`, such as `20Gi`.'),
      copy: optionalText('For `restore`: a name for the new database.'),
      time: optionalText('For `restore`: the point in time, in RFC 3339.'),
      object: Type.Optional(
        Type.Object(
          {
            name: Type.String({ description: "Its name in the target's namespace." }),
            container: optionalText("A Deployment's main container."),
            from: optionalText('The tool that has managed it, such as `helm`.'),
          },
          { description: 'For `adopt`: the Deployment, or the resource of the database.' },
        ),
      ),
      requiredRole: Type.Optional(
        oneOf('The role that this step needs. Only set if yours is lower.', teamRoles),
      ),
      primary: Type.Optional(
        Type.Boolean({
          description: 'The step that may fix the problem. If none has it, start with the first.',
        }),
      ),
    },
    { $id: 'NextStep', description: 'A suggested action.' },
  ),
);

export const nextSteps = Type.Array(Type.Unsafe<NextStep>({ $ref: 'NextStep#' }), {
  description: 'What you can do next, in the recommended order.',
});

export const changeSummary = {
  action: nullableText('Such as `rolled back`. Null if the fields say it all.'),
  fields: Type.Array(
    Type.Object({
      field: Type.String({ description: 'Such as `image` or `env DB_URL`.' }),
      type: oneOf('What happened to it.', ['added', 'changed', 'removed']),
      before: nullableText('Shortened. Null if it is unset, unknown, or not shown.'),
      after: nullableText('The same. Variables, files and long values are never shown.'),
    }),
  ),
  fieldsOmitted: Type.Integer({ description: 'How many more fields have changed.' }),
};

const suspectSchema = Type.Object(
  {
    label: Type.String({ description: 'Such as `This started with revision 41`.' }),
    revision: Type.Unsafe<number | null>({
      type: ['integer', 'null'],
      description: 'Null for the operation of a database.',
    }),
    userId: Type.String({ description: 'Who requested it.' }),
    at: timestamp('When it was accepted.'),
    ...changeSummary,
    text: Type.String({ description: 'The line of `causes` that says the same in words.' }),
  },
  { description: 'The change that has probably caused this state.' },
);

const resource = {
  name: Type.String({ description: 'The identifier.' }),
  namespace: Type.String(),
};
const sameInWords = Type.String({
  description: 'The line of `causes` that says the same in words.',
});

const dependencySchema = Type.Object(
  { ...resource, text: sameInWords },
  {
    description:
      'The database whose outage has probably made this deployment fail. The action `why` leads to it.',
  },
);

const dependantsSchema = Type.Object(
  {
    text: sameInWords,
    deployments: Type.Array(
      Type.Object({
        ...resource,
        isFailing: Type.Boolean({ description: 'Whether its pods fail, for whatever reason.' }),
      }),
    ),
  },
  { description: 'Only from /why, for a database that is down: up to 50 deployments that use it.' },
);

const diagnosisSchema = schemaFor<Diagnosis>()(
  Type.Object(
    {
      kind: oneOf('The kind of resource.', [
        'deployment',
        'database',
        'dead-letters',
        'locks',
        'stream',
        'windlass',
      ]),
      name: Type.String({ description: 'Such as `checkout`. For a stream, the application.' }),
      namespace: nullableText('For deployments and databases.'),
      userId: Type.Optional(
        Type.String({ description: 'For deployments and databases: the creator.' }),
      ),
      team: Type.Optional(
        nullableText('For deployments and databases: the team. Null in a shared namespace.'),
      ),
      scope: Type.Optional(oneOf('For locks.', ['REGIONAL', 'GLOBAL'])),
      severity: oneOf(
        'critical: something is failing now. warning: it will get worse without action. none: no problem.',
        ['critical', 'warning', 'none'],
      ),
      state: Type.String({ description: 'For programs, such as `degraded` or `backups-missing`.' }),
      since: nullableTimestamp('When this state began; null: unknown.'),
      title: Type.String({
        description: 'A short headline, such as `New pods crash on startup (exit code 1)`.',
      }),
      summary: Type.String({
        description:
          "The details, including Kubernetes' own reason. Same as `title` if there are none.",
      }),
      causes: Type.Array(Type.String(), {
        description: 'Causes and further notes, one line each.',
      }),
      advice: Type.Optional(
        Type.String({ description: 'The line of `causes` that says what to do.' }),
      ),
      suspect: Type.Optional(suspectSchema),
      dependency: Type.Optional(dependencySchema),
      dependants: Type.Optional(dependantsSchema),
      externalCause: Type.Optional(
        oneOf('Why the pods fail, if a rollback is unlikely to help.', externalCauses),
      ),
      errorCode: Type.Optional(
        Type.String({ description: "The `error.code` of a deployment's failed change." }),
      ),
      sharedIssue: Type.Optional(
        Type.String({
          description:
            'Such as `No backups are scheduled`. Problems with the same text, kind and severity can be shown as one line.',
        }),
      ),
      stillWorks: nullableText('What is not affected, such as `3 pods are ready`.'),
      next: nextSteps,
    },
    { $id: 'Diagnosis', description: 'The state of one resource, its cause, and what to do next.' },
  ),
);

export const diagnosisSchemas = [stepSchema, diagnosisSchema];
