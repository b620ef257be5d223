/** Next steps as commands: those of errors and warnings, and those that have no button. */
import { Stack, Text } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { type StepSubject, toCommand } from '@windlass/diagnosis';
import { Command } from './copy.tsx';

export function StepCommands(props: {
  readonly steps: readonly Schemas['NextStep'][] | undefined;
  /** The resource of the diagnosis that has these steps. */
  readonly subject?: StepSubject;
}) {
  const { steps = [], subject = null } = props;
  const commands = steps.flatMap((step) => {
    const command = toCommand(step, subject);
    if (command === null) return [];
    const scope = command.namespace === null ? [] : ['-n', command.namespace];
    return { ...step, args: [...command.args, ...scope] };
  });
  if (commands.length === 0) return null;
  return (
    <Stack gap="sm" my="sm">
      {commands.map(({ label, condition, args }) => (
        <div key={label}>
          <Text c="dimmed" fz="xs" mb="xs">
            {condition === undefined ? label : `${label}, ${condition}`}:
          </Text>
          <Command args={args} />
        </div>
      ))}
    </Stack>
  );
}
