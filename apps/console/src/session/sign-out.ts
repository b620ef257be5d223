/** Signs out in all tabs. Each tab has the credentials in its memory, where they would otherwise stay valid. */
import { consolePath } from '../data/api-url.ts';

/** One for each installation on this origin. A channel doesn't receive its own messages. */
const channel = new BroadcastChannel(`windlass.sign-out ${consolePath}`);

export function signOutOtherTabs(): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has no target
  channel.postMessage(null);
}

/** Returns a function that removes the listener. */
export function onSignOutInOtherTab(listener: () => void): () => void {
  channel.addEventListener('message', listener);
  return () => channel.removeEventListener('message', listener);
}
