/** The request and the response of the graphs of deployments and databases. */
import { type Static, Type } from 'typebox';
import {
  nullableInteger,
  nullableText,
  oneOf,
  timestamp,
} from '../common/http/schemas/primitives.ts';

export const graphsQuery = Type.Object(
  { range: Type.Optional(oneOf('How far back to go. Default: hour.', ['hour', 'day', 'week'])) },
  { additionalProperties: false },
);

const pointSchema = Type.Object({
  at: timestamp('The end of the step.'),
  used: nullableInteger('The peak of the busiest pod or fullest volume. Null: no data.'),
  request: nullableInteger('From the spec of that time. Null: none, or unknown.'),
  limit: nullableInteger('Like `request`. For a disk, its size.'),
});

const graphSchema = Type.Object({
  metric: oneOf('CPU is in millicores. The others are in bytes.', ['cpu', 'memory', 'disk']),
  container: Type.String(),
  points: Type.Array(pointSchema, { description: 'One for each step, oldest first.' }),
});

const markerSchema = Type.Object({
  at: timestamp('When a revision was applied or failed, or when an operation started.'),
  label: Type.String({ description: 'Such as `#12` for a revision, or `resize`.' }),
  summary: Type.String(),
  createdBy: Type.String(),
});

export const graphsSchema = Type.Object(
  {
    from: timestamp('The start of the range, or the creation of the resource if that is later.'),
    to: timestamp('The time of the request.'),
    stepSeconds: Type.Integer(),
    graphs: Type.Array(graphSchema, { description: 'Those of the main container come first.' }),
    note: nullableText('Why `graphs` is empty. Otherwise null.'),
    markers: Type.Array(markerSchema, { description: 'Revisions or operations, newest first.' }),
    markersOmitted: Type.Boolean({ description: 'The range may have older changes than these.' }),
  },
  { $id: 'Graphs', description: 'The usage of a deployment or database over time.' },
);

export type Graphs = Static<typeof graphsSchema>;
export type Graph = Static<typeof graphSchema>;
export type Marker = Static<typeof markerSchema>;
