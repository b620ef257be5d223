/** The broker's protocol, and its client in a test worker. See broker.ts. */

/** The resources that workers can request, and the response for each. */
export type BrokerResponses = {
  readonly postgres: { readonly url: string };
  /** The name of the migrated database. Tests get clones of it. */
  readonly template: { readonly url: string; readonly template: string };
  /** The migrated database on Debian's PostgreSQL 15. */
  readonly debian: { readonly url: string; readonly template: string };
  /** PgBouncer in front of Debian's server, in transaction mode. */
  readonly pgbouncer: { readonly url: string };
  readonly nats: { readonly url: string };
  readonly kubernetes: { readonly kubeconfigPath: string };
  /** The cluster of the run, with the stand-in for KubeDB. */
  readonly kubedb: { readonly kubeconfigPath: string };
  /** Each of these apps as one file, which is built when the first test requests it. */
  readonly api: { readonly program: string };
  readonly 'single-pod': { readonly program: string };
  readonly 'lockmgr-node': { readonly program: string };
  readonly 'lease-consumer': { readonly program: string };
};

export type BrokerResource = keyof BrokerResponses;

/** Environment variable of the workers with the broker's address. */
export const brokerVariable = 'WINDLASS_TEST_BROKER';

const responses = new Map<BrokerResource, Promise<string>>();

/** Cached per worker. The first request of a run waits until the server has started. */
export async function requestFromBroker<Resource extends BrokerResource>(
  resource: Resource,
): Promise<BrokerResponses[Resource]> {
  const pending = responses.get(resource) ?? fetchResource(resource);
  responses.set(resource, pending);
  const response: BrokerResponses[Resource] = JSON.parse(await pending);
  return response;
}

async function fetchResource(resource: BrokerResource): Promise<string> {
  const url = process.env[brokerVariable];
  if (url === undefined) {
    throw new Error(
      'only integration tests have servers: the name of the file must end in ' +
        '.integration.test.ts or .slow.test.ts',
    );
  }
  // Needs no timeout: the server's start and the test have their own.
  const response = await fetch(`${url}/${resource}`);
  const text = await response.text();
  if (!response.ok) throw new Error(`the test run can't provide ${resource}: ${text}`);
  return text;
}
