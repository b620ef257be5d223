/**
 * The steps of the upgrade test, and what runs after each. Pure. Their order is that of
 * docs/reference/installation.md.
 */
import { type Member, members } from '../fleet/members.ts';

export type Age = 'old' | 'new';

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
