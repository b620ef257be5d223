/** The interface between a run's workers and its broker. */

/** The resources that workers can request, and the response for each. */
export type BrokerResponses = {
  readonly postgres: { readonly url: string };
  /** The name of the migrated database. Tests get clones of it. */
  readonly template: { readonly url: string; readonly template: string };
  /** The same on Debian's PostgreSQL 15. */
  readonly debian: { readonly url: string; readonly template: string };
  /** In front of Debian's server, in transaction mode. */
  readonly pgbouncer: { readonly url: string };
  readonly nats: { readonly url: string };
  readonly kubernetes: { readonly kubeconfigPath: string };
  /** The cluster of the run, with the stand-in for KubeDB. */
  readonly kubedb: { readonly kubeconfigPath: string };
  /** The lock manager as one file, built when the first test requests it. */
  readonly lockmgr: { readonly program: string };
};

export type BrokerResource = keyof BrokerResponses;

/** Environment variable of the workers with the broker's address. */
export const brokerVariable = 'WINDLASS_TEST_BROKER';
