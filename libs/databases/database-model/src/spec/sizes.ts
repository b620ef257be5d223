/** The valid forms of a database's sizes. The API's schema and the console's dialogs use them. */

/** The limit for all engines. A driver can set a lower one. */
export const replicasMax = 100;
export const quantityLengthMax = 20;

const aboveZero = (units: string) => `^(?![0.]+[A-Za-z]*$)(?:[0-9]*\\.)?[0-9]+${units}$`;
/** Sizes need a unit. Without one they would be in bytes, which is almost always a mistake. */
const bytes = aboveZero('(?:M|G|T|Mi|Gi|Ti)');

export const quantityForms = {
  cpu: { pattern: aboveZero('m?'), example: '500m' },
  memory: { pattern: bytes, example: '1Gi' },
  storage: { pattern: bytes, example: '10Gi' },
} as const;

export type SizeField = 'replicas' | keyof typeof quantityForms;

/** Null if the text has the form of the field. `checkChange` decides whether a database may have this size. */
export function sizeFormProblem(field: SizeField, text: string): string | null {
  if (field === 'replicas') {
    const isValid = /^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= replicasMax;
    return isValid ? null : `must be a whole number from 1 to ${replicasMax}`;
  }
  const { pattern, example } = quantityForms[field];
  const isValid = text.length <= quantityLengthMax && new RegExp(pattern).test(text);
  return isValid ? null : `must be a quantity such as ${example}`;
}
