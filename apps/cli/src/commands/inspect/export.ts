/** `export`. Read next: ../../text/documents.ts. */

import { bodyOf, deploymentDocument, type Schemas } from '@windlass/api-client';
import { formatIdentifier } from '@windlass/team-model';
import { orNull } from '../../failure.ts';
import { toYaml } from '../../output.ts';
import type { Session } from '../../session.ts';
import { databaseDocument } from '../../text/documents.ts';
import {
  assertAccess,
  fetchDatabase,
  fetchRequest,
  lookUpName,
  notFound,
  type Owner,
  splitName,
  withId,
} from '../names.ts';

async function fetchLiveSpec(session: Session, { identifier, spec }: Schemas['DeploymentRequest']) {
  const path = '/api/v1/deployments/{id}/export';
  const message = "is the stored one, because this version of the API can't export what runs";
  const found = await orNull(bodyOf(session.api.GET(path, withId(identifier))));
  for (const each of found?.warnings ?? [{ field: 'spec', message }])
    session.out.note(`warning: ${formatIdentifier(identifier)}: ${each.field} ${each.message}.`);
  return found?.spec ?? spec;
}

/** A name without a kind exports both the database and the deployment, if both exist. */
export async function exportAll(session: Session, texts: readonly string[]): Promise<void> {
  const documents = new Map<string, object>();
  for (const text of texts) {
    const { kind, name } = splitName(text);
    const find = async (each: Owner['kind']) => {
      if (each !== (kind ?? each)) return null;
      const found = await orNull(lookUpName(session, name, { kind: each }));
      return found?.state === 'present' ? found : null;
    };
    const [ofDatabase, ofDeployment] = [await find('database'), await find('deployment')];
    const database = ofDatabase && (await fetchDatabase(session, ofDatabase.name));
    const request = ofDeployment && (await fetchRequest(session, ofDeployment.name));
    // Applying a deleted database would bring it back.
    const exists = database !== null && database.status !== 'deleted';
    if (!exists && request === null) {
      await assertAccess(session, name);
      throw notFound(kind ?? 'deployment or database', name, session.namespace);
    }
    if (exists) documents.set(`database/${database.name}`, databaseDocument(database));
    if (request !== null) {
      const spec = await fetchLiveSpec(session, request);
      documents.set(`deployment/${request.identifier}`, deploymentDocument({ ...request, spec }));
    }
  }
  const items = [...documents.values()];
  const { io, out } = session;
  if (out.format === undefined || out.format === 'yaml') io.stdout(items.map(toYaml).join('---\n'));
  else out.print({ data: { items }, names: [...documents.keys()], lines: [] });
}
