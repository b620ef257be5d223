/** The rule for the long form `name.namespace`, which deployments and databases share. */
import { splitIdentifier } from '@windlass/base';
import { WindlassError } from '@windlass/errors';

/**
 * The namespace of a long identifier, or else that of the body. It reads nothing, so its error can't
 * reveal whether the name exists.
 *
 * @throws WindlassError `validation-failed` if the two differ
 */
export function chooseNamespace(
  identifier: string,
  inBody: string | undefined,
): string | undefined {
  const { namespace } = splitIdentifier(identifier);
  if (namespace === null || inBody === namespace) return inBody;
  if (inBody === undefined) return namespace;
  const message = `must be ${namespace}, as in the name ${identifier}, or be left out`;
  throw new WindlassError('validation-failed', 'The name contains another namespace.', {
    fields: [{ field: 'namespace', message }],
  });
}
