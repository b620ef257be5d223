import { Checkbox } from '@mantine/core';
import { synchronousReplicasMin } from '@windlass/database-model';

/** For the dialogs that create and scale a database. */
export function SynchronousCheckbox(props: {
  readonly checked: boolean;
  readonly error?: string | null;
  readonly onChange: (isChecked: boolean) => void;
}) {
  return (
    <Checkbox
      label="Synchronous replication"
      description={`Without it, a failover can lose acknowledged writes. Needs at least ${synchronousReplicasMin} replicas.`}
      checked={props.checked}
      error={props.error}
      onChange={({ target }) => props.onChange(target.checked)}
    />
  );
}
