import type { Comparison, Finding } from '../comparison.ts';

/** Kubernetes reports nothing, and the pods may even become ready. */
export function findUnexpandedVariables({ after }: Comparison): Finding[] {
  return after.earlyReferences.map(({ container, variable, reference }) => {
    const advice =
      reference === variable
        ? "A variable can't extend its value from the image, so write out the whole value"
        : `Move ${reference} before ${variable}`;
    return {
      code: 'variable-unexpanded',
      field: 'env',
      parameters: { container, variable, reference },
      message: `In the container ${container}, the variable ${variable} keeps the text $(${reference}), because Kubernetes only fills in earlier variables. ${advice}. If you want that text, write $$(${reference}).`,
    };
  });
}
