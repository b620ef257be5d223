/** How the tour identifies itself to the API. */
import type { StackSettings } from '../settings.ts';

export type TourAccess =
  | { readonly kind: 'granted'; readonly credentials: TourCredentials }
  /** Says what the tour needs, and what to do. */
  | { readonly kind: 'missing'; readonly message: string };

export type TourCredentials = { readonly userId: string } | { readonly token: string };

const tourUser = 'tour';

/**
 * In header mode, the tour can use any user ID. In jwt mode, it needs a token from the provider.
 */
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
