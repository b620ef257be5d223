/** The scenes of the log viewer. */
import { log } from './deployments.ts';
import { problem } from './responses.ts';

/** A followed log that has ended, as the API sends it. */
export function toLogStream(text: string) {
  const lines = text.split('\n').slice(0, -1);
  const events = lines.map((line) => `data: 2026-03-01T03:11:58.000000000Z ${line}\n\n`);
  return {
    contentType: 'text/event-stream',
    headers: { 'x-pod': 'checkout-7f9c6d-x2k4p', 'x-container': 'checkout', 'x-pod-count': '4' },
    body: `${events.join('')}event: end\ndata: {"reason":"finished","message":""}\n\n`,
  };
}

const paint = (code: number, text: string) => `\x1b[${code}m${text}\x1b[0m`;
const requests = [
  `${paint(32, 'INFO ')} ${paint(36, 'GET')} /cart/8841 200 ${paint(90, '12 ms')}`,
  `${paint(34, 'DEBUG')} cache hit ${paint(35, 'prices:eu')}`,
  `${paint(33, 'WARN ')} payment provider is slow, retrying ${paint(90, '2,104 ms')}`,
  `${paint(32, 'INFO ')} ${paint(36, 'POST')} /pay 201 {"order":"o-77120","items":[${'{"sku":"A-1042","count":2},'.repeat(5)}]}`,
  `${paint(31, 'ERROR')} ${paint(1, 'payment declined')} for order o-77121`,
];
const path = '/deployments/checkout?tab=logs';
const respond = (response: object | string) => ({ '/deployments/checkout/logs': response });
const busy = respond(`${requests.join('\n')}\n`.repeat(60) + log);
const notStarted =
  "Container checkout in pod checkout-7f9c6d-x2k4p hasn't started (ErrImagePull), so it has no log. Check its events.";

export const logScenes = {
  logs: { path, responses: busy, shows: '305 lines' },
  'logs-search': { path, responses: busy, steps: [['Search the log', 'payment']], shows: 'of 120' },
  'logs-run': { path: `${path}&run=checkout-nightly-29301`, shows: '5 lines' },
  'logs-empty': { path, responses: respond(''), shows: 'The log is empty' },
  'logs-failed': {
    path,
    responses: respond(problem(409, 'not-started', notStarted)),
    shows: 'Not available',
  },
} as const;
