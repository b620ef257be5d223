/** The steps of the upgrade test, in the order of UPGRADING.md, and what runs after each. Pure. */
export type Age = 'old' | 'new';

/** The single pod is the second replica of the four apps, so old and new ones share the work. */
export const members = [
  { name: 'api', app: 'api' },
  { name: 'worker', app: 'worker' },
  { name: 'watcher', app: 'watcher' },
  { name: 'reconciler', app: 'reconciler' },
  { name: 'single-pod', app: 'single-pod' },
  { name: 'consumer-0', app: 'lease-consumer' },
  { name: 'consumer-1', app: 'lease-consumer' },
  { name: 'lockmgr-0', app: 'lockmgr-node' },
  { name: 'lockmgr-1', app: 'lockmgr-node' },
  { name: 'lockmgr-2', app: 'lockmgr-node' },
] as const;
export type Member = (typeof members)[number];

type Action =
  | { readonly kind: 'none' }
  | { readonly kind: 'migrate' }
  | { readonly kind: 'replace'; readonly member: Member; readonly age: Age };

export type Step = {
  readonly name: string;
  readonly action: Action;
  /** The version of the tables after the action. */
  readonly schema: Age;
  /** The members that run the new version after the action. */
  readonly upgraded: readonly Member['name'][];
};

export function planSteps(): readonly Step[] {
  const steps: Step[] = [
    { name: 'old apps', action: { kind: 'none' }, schema: 'old', upgraded: [] },
    { name: 'new migrations', action: { kind: 'migrate' }, schema: 'new', upgraded: [] },
  ];
  const replace = (member: Member, age: Age) => {
    const others = (steps.at(-1)?.upgraded ?? []).filter((name) => name !== member.name);
    steps.push({
      name: `${age} ${member.name}`,
      action: { kind: 'replace', member, age },
      schema: 'new',
      upgraded: age === 'new' ? [...others, member.name] : others,
    });
  };
  for (const member of members) replace(member, 'new');
  // Lock managers aren't rolled back: they may have begun to use a new format.
  for (const member of members) if (member.app !== 'lockmgr-node') replace(member, 'old');
  return steps;
}
