/** The dependencies of the endpoints for files, which span deployments and databases. */
import type { FileStore } from '@windlass/deployment-store';
import type { FastifyRequest } from 'fastify';
import type { RejectionAudit } from '../audit/rejections.ts';
import type { DatabaseDeps } from '../databases/dependencies.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import type { PreviewDeps } from '../previews/previews.ts';
import type { AuthorizationDeps } from '../tenancy/authorization/authorize.ts';

export type FileDeps = {
  readonly files: FileStore;
  readonly deployments: DeploymentDeps;
  readonly databases: DatabaseDeps;
  readonly authorization: AuthorizationDeps;
  readonly previews: PreviewDeps;
  readonly rejections: RejectionAudit;
  /** Adds to the caller's requests in the rate limit. It only affects their later requests. */
  readonly countRequests: (request: FastifyRequest, count: number) => Promise<void>;
};
