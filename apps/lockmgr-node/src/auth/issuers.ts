/** Keeps the keys of the issuers in the data folder, so that a node can restart while they are down. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runLoop } from '@windlass/lifecycle';
import { Issuer, type IssuerSource, readDocument } from '@windlass/oidc';
import type { LockmgrDeps } from '../base/deps.ts';
import { replaceFile, unlessMissing } from '../base/files.ts';

/** The audience of the projected tokens. Tokens for the API server itself aren't accepted. */
const kubernetesAudience = 'lockmgr';

/** An issuer is null if it isn't configured. */
type Issuers = { readonly kubernetes: Issuer | null; readonly oidc: Issuer | null };

/** @param onKeys called when an issuer has keys for the first time, and whenever they change */
export async function startIssuers(
  { log, lifetime, metrics, settings }: LockmgrDeps,
  onKeys: () => void,
): Promise<Issuers> {
  const { dataFolder, kubernetesUrl, kubernetesCaFile, oidcIssuer, oidcAudience } = settings;
  const start = async (name: string, url: string | null, source: Omit<IssuerSource, 'url'>) => {
    if (url === null) return null;
    const fileName = `client-keys-${name}.json`;
    const save = (text: string) => {
      onKeys();
      return replaceFile(dataFolder, fileName, text);
    };
    const issuer = new Issuer({ ...source, url }, { log, onKeys: save });
    try {
      const text = await unlessMissing(readFile(join(dataFolder, fileName), 'utf8'));
      if (text !== null && issuer.restore(text)) onKeys();
    } catch (error) {
      log.warn('issuer_keys_unreadable', { url, error });
    }
    void runLoop(issuer.toLoop(name), lifetime.signal, { log, metrics });
    return issuer;
  };
  const readFromCluster = async (path: string, signal: AbortSignal) => {
    const token = settings.kubernetesToken;
    const headers = token ? { authorization: `Bearer ${token}` } : {};
    const trust = kubernetesCaFile ? { ca: await readFile(kubernetesCaFile) } : {};
    return readDocument(`${kubernetesUrl?.replace(/\/$/, '')}${path}`, {
      signal,
      headers,
      ...trust,
    });
  };
  const cluster = { audience: kubernetesAudience, readFromCluster };
  return {
    kubernetes: await start('kubernetes', kubernetesUrl, cluster),
    oidc: await start('oidc', oidcIssuer, { audience: oidcAudience }),
  };
}
