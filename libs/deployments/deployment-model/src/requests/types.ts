/** What a request does. PATCH and DELETE change it. */
export const RequestType = { Create: 'CREATE', Update: 'UPDATE', Delete: 'DELETE' } as const;
export type RequestType = (typeof RequestType)[keyof typeof RequestType];

/** CREATED: accepted, but not applied yet. SUCCESS: applied. FAILURE: failed, with an error. */
export const RequestStatus = {
  Created: 'CREATED',
  Success: 'SUCCESS',
  Failure: 'FAILURE',
} as const;
export type RequestStatus = (typeof RequestStatus)[keyof typeof RequestStatus];

/** What one revision does. operations.ts has the properties of each operation. */
export const Operation = {
  Create: 'CREATE',
  Update: 'UPDATE',
  Scale: 'SCALE',
  Restart: 'RESTART',
  Pause: 'PAUSE',
  Resume: 'RESUME',
  Rollback: 'ROLLBACK',
  Replay: 'REPLAY',
  Delete: 'DELETE',
  /** Takes over a running Deployment. Its type is CREATE. */
  Adopt: 'ADOPT',
  /** Stops managing a Deployment, and leaves it running. Its type is DELETE. */
  Unadopt: 'UNADOPT',
} as const;
export type Operation = (typeof Operation)[keyof typeof Operation];

/** The status of one revision: open until it was applied or has failed. After that, it never changes. */
export const RevisionStatus = { Open: 'OPEN', Success: 'SUCCESS', Failure: 'FAILURE' } as const;
export type RevisionStatus = (typeof RevisionStatus)[keyof typeof RevisionStatus];
