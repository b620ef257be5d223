/** The step that sets one value of a secret. */
import type { NextStep } from '@windlass/diagnosis';

/** @param key undefined if it is unknown. The step then tells the user to fill it in */
export function suggestSetSecret(
  label: string,
  secret: { readonly name: string; readonly namespace: string },
  key: string | undefined,
): NextStep {
  const step = { action: 'set-secret', label, target: { kind: 'secret', ...secret } } as const;
  if (key !== undefined) return { ...step, key };
  return { ...step, key: 'KEY', condition: "after you have replaced KEY with the key's name" };
}
