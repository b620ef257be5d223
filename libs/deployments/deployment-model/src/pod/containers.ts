import type { ContainerFields } from './types.ts';

/** The containers besides the main one, each with its path in the spec or the patch. */
export function listOtherContainers<Container = ContainerFields>(
  fields: Partial<Record<'initContainers' | 'containers', readonly Container[] | null>>,
): readonly { readonly container: Container; readonly field: string }[] {
  return (['initContainers', 'containers'] as const).flatMap((list) =>
    (fields[list] ?? []).map((container, index) => ({ container, field: `${list}[${index}]` })),
  );
}
