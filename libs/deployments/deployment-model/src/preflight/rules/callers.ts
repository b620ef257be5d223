/** Whether other deployments still reach the Service. */
import type { Comparison, Finding } from '../comparison.ts';
import type { IncomingCall } from '../usage/callers.ts';

export function findBrokenCalls({ before, after, incomingCalls }: Comparison): Finding[] {
  return judgeCalls(incomingCalls, before.ports.served, after.ports.served);
}

/** A call that failed before isn't the fault of the change. The lists have the Service's own ports. */
export function judgeCalls(
  calls: readonly IncomingCall[],
  before: readonly number[],
  after: readonly number[],
): Finding[] {
  const broken = calls.filter((call) => reaches(before, call) && !reaches(after, call));
  return broken.map(({ caller, service, port, place }) => {
    const address = port === null ? service : `${service}:${port}`;
    const lost = after.length === 0 ? 'the Service' : 'that port';
    return {
      code: 'service-in-use',
      field: 'service',
      parameters: { caller, ...(port !== null && { port: String(port) }) },
      message: `The deployment ${caller} calls ${address} in ${place}, and this change removes ${lost}.`,
      risk: 'broken-caller',
    };
  });
}

function reaches(ports: readonly number[], { port }: IncomingCall): boolean {
  return port === null ? ports.length > 0 : ports.includes(port);
}
