/** Reads the graphs of a deployment or database from Prometheus. Read next: queries.ts. */
import { getErrorMessage } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Log } from '@windlass/telemetry';
import { toAmount } from '../common/cluster/usage.ts';
import type { Claimant } from '../common/http/claimant.ts';
import { createSlots, describeLimit } from '../common/http/slots.ts';
import { type PrometheusConnection, queryRange, type Series } from './prometheus.ts';
import {
  buildQuery,
  type GraphRange,
  type Metric,
  planSteps,
  rangeSeconds,
  type Selection,
  type Steps,
} from './queries.ts';
import type { Graph, Graphs, Marker } from './schemas.ts';

/**
 * A request runs one query at a time. By default, Prometheus runs 20 at once, including its alert
 * rules, and the API has two replicas.
 */
const slotLimits = { max: 8, perUserMax: 3 };
/** For all queries of a request. Less than the console waits, so that it can show the note. */
const queriesDeadlineMs = 6_000;

const notes = {
  unset:
    "To get graphs, ask an admin to set the API's PROMETHEUS_URL to a Prometheus that scrapes the kubelets.",
  failed: "Prometheus could not be queried. An admin can find the reason in the API's log.",
  empty:
    "Prometheus has no data for this time. New pods appear within a few minutes, if it scrapes the kubelets' /metrics/cadvisor.",
};

/** Kubernetes quantities. Missing or empty: the spec has none, or it is unknown. */
export type Bounds = Partial<Record<'request' | 'limit', string | undefined>>;

export type GraphSubject = Selection & {
  readonly getBounds: (metric: Metric, container: string, atMs: number) => Bounds;
  /** Newest first. They can be older than the range. */
  readonly markers: readonly Marker[];
  /** There were changes before the last of `markers`. */
  readonly hasOlderChanges: boolean;
};

/**
 * A failure of Prometheus is a `note` in the result, because it isn't an outage of Windlass.
 *
 * @param readSubject gets the start of the range. It must only find what the caller may see
 * @throws WindlassError `rate-limited` if no slot is free
 */
export type GraphReader = (
  claimant: Claimant,
  range: GraphRange,
  readSubject: (fromMs: number) => Promise<GraphSubject>,
) => Promise<Graphs>;

type Deps = {
  readonly settings: Readonly<
    Record<'prometheusUrl' | 'prometheusAuthorization' | 'prometheusHeaders', string | null>
  >;
  readonly nowMs: () => number;
  readonly log: Pick<Log, 'warn'>;
};

type Period = Steps & { readonly toMs: number };

export function createGraphReader(
  { settings, nowMs, log }: Deps,
  deadlineMs = queriesDeadlineMs,
): GraphReader {
  const slots = createSlots(slotLimits);

  async function tryQuery(claimant: Claimant, subject: GraphSubject, period: Period) {
    const {
      prometheusUrl: url,
      prometheusAuthorization: authorization,
      prometheusHeaders: headers,
    } = settings;
    if (url === null) return { graphs: [], note: notes.unset };
    const slot = slots.take(claimant);
    if (!slot.ok) {
      const detail = `Too many graphs are being read. ${describeLimit(slot.error, slotLimits)}`;
      throw new WindlassError('rate-limited', detail, { retryAfterMs: 1_000 });
    }
    const signal = AbortSignal.timeout(deadlineMs);
    try {
      const graphs = await queryGraphs({ url, authorization, headers, signal }, subject, period);
      const hasData = graphs.some(({ points }) => points.some(({ used }) => used !== null));
      return hasData ? { graphs, note: null } : { graphs: [], note: notes.empty };
    } catch (error) {
      const reason = signal.aborted ? `timed out after ${deadlineMs} ms` : getErrorMessage(error);
      log.warn('prometheus_query_failed', { reason });
      return { graphs: [], note: notes.failed };
    } finally {
      slot.value();
    }
  }

  return async (claimant, range, readSubject) => {
    const rangeMs = rangeSeconds[range] * 1_000;
    const subject = await readSubject(nowMs() - rangeMs);
    // The cluster's clock can be ahead of ours.
    const toMs = Math.max(nowMs(), subject.createdAtMs);
    const fromMs = Math.max(toMs - rangeMs, subject.createdAtMs);
    const steps = planSteps(fromMs, toMs);
    const markers = subject.markers.filter(({ at }) => Date.parse(at) >= fromMs);
    return {
      from: new Date(fromMs).toISOString(),
      to: new Date(toMs).toISOString(),
      stepSeconds: steps.stepSeconds,
      ...(await tryQuery(claimant, subject, { ...steps, toMs })),
      markers,
      markersOmitted: subject.hasOlderChanges && markers.length === subject.markers.length,
    };
  };
}

async function queryGraphs(
  connection: PrometheusConnection,
  subject: GraphSubject,
  period: Period,
): Promise<Graph[]> {
  const query = (metric: Metric) =>
    queryRange(connection, buildQuery(metric, subject, period), period);
  const results = { cpu: await query('cpu'), memory: await query('memory') };
  const graphs = [subject.mainContainer, ...subject.sidecars].flatMap((container) =>
    (['cpu', 'memory'] as const).map((metric) => {
      const series = results[metric].find((each) => each.metric.container === container);
      return toGraph({ metric, container }, series, subject, period);
    }),
  );
  if (subject.claimPattern === null) return graphs;
  const [disk] = await query('disk');
  const container = subject.mainContainer;
  return [...graphs, toGraph({ metric: 'disk', container }, disk, subject, period)];
}

function toGraph(
  { metric, container }: Omit<Graph, 'points'>,
  series: Series | undefined,
  { getBounds }: GraphSubject,
  { startSeconds, endSeconds, stepSeconds, toMs }: Period,
): Graph {
  const values = new Map(series?.values);
  const points: Graph['points'] = [];
  for (let seconds = startSeconds; seconds <= endSeconds; seconds += stepSeconds) {
    const atMs = Math.min(seconds * 1_000, toMs);
    const used = Number(values.get(seconds));
    const { request, limit } = getBounds(metric, container, atMs);
    points.push({
      at: new Date(atMs).toISOString(),
      used: Number.isFinite(used) ? Math.round(used) : null,
      request: toAmount(metric, request),
      limit: toAmount(metric, limit),
    });
  }
  return { metric, container, points };
}
