/** The tour's client for the REST API. */
import {
  type ApiClient,
  ApiProblem,
  bodyOf,
  createApiClient,
  type Schemas,
} from '@windlass/api-client';
import type { StackSettings } from '../settings.ts';

export type TourAccess =
  | { readonly kind: 'granted'; readonly credentials: TourCredentials }
  /** Says what the tour needs, and what to do. */
  | { readonly kind: 'missing'; readonly message: string };

export type TourCredentials = { readonly userId: string } | { readonly token: string };

const tourUser = 'tour';

/** In header mode, the tour can use any user ID. In jwt mode, it needs a token. */
export function tourAccess({
  authMode,
  tourToken,
}: Pick<StackSettings, 'authMode' | 'tourToken'>): TourAccess {
  if (authMode === 'header') return { kind: 'granted', credentials: { userId: tourUser } };
  if (tourToken !== null) return { kind: 'granted', credentials: { token: tourToken } };
  const message =
    'Skipping the tour: with AUTH_MODE=jwt, it needs a token from your provider in TOUR_TOKEN. ' +
    'The tour creates and deletes a deployment as that user.';
  return { kind: 'missing', message };
}

/** Responses take milliseconds. This limit is for an API that hangs. */
const requestDeadlineMs = 10_000;

export function createTourApi(baseUrl: string, credentials: TourCredentials): ApiClient {
  return createApiClient({ baseUrl, ...credentials, deadlineMs: requestDeadlineMs });
}

/** Null if the API doesn't show the deployment. */
export async function findDeployment(
  api: ApiClient,
  identifier: string,
): Promise<Schemas['Deployment'] | null> {
  try {
    const params = { path: { id: identifier } };
    return await bodyOf(api.GET('/api/v1/deployments/{id}', { params }));
  } catch (error) {
    if (error instanceof ApiProblem && error.code === 'not-found') return null;
    throw error;
  }
}

/** The platform didn't do what the tour demonstrates. */
export class TourFailure extends Error {
  override readonly name = 'TourFailure';
}
