import type { HttpRequest } from './http-load.ts';

/** The smallest creation. There are 16 users, so that quotas and locks per user matter. */
export function buildCreateRequest(identifier: string): HttpRequest {
  return {
    method: 'POST',
    path: '/api/v1/deployments/requests/create',
    headers: {
      'content-type': 'application/json',
      'x-user-id': `bench-${getUserNumber(identifier)}`,
    },
    body: JSON.stringify({ identifier, image: 'nginx:1.27' }),
  };
}

const users = 16;

function getUserNumber(identifier: string): number {
  return Number(/(\d+)$/.exec(identifier)?.[1] ?? 0) % users;
}
