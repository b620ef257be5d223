import type { natsSettings, SettingValues } from '@windlass/config';
import type { ConnectOptions } from './bus.ts';

type NatsSettings = SettingValues<typeof natsSettings>;

/** Converts an app's settings to connection options. */
export function toNatsOptions(
  settings: NatsSettings,
): Pick<ConnectOptions, 'url' | 'tls' | 'credentials'> {
  const { natsTlsCaFile, natsTlsCertFile, natsTlsKeyFile } = settings;
  const usesTls = natsTlsCaFile !== null || natsTlsCertFile !== null;
  const tls = { caFile: natsTlsCaFile, certFile: natsTlsCertFile, keyFile: natsTlsKeyFile };
  return {
    url: settings.natsUrl,
    tls: usesTls ? tls : null,
    credentials: toCredentials(settings),
  };
}

function toCredentials(settings: NatsSettings): ConnectOptions['credentials'] {
  if (settings.natsCredentialsFile !== null) {
    return { kind: 'file', path: settings.natsCredentialsFile };
  }
  if (settings.natsToken === null) return null;
  return {
    kind: 'token',
    // Read for each connection, because it can be rotated.
    get token() {
      return settings.natsToken ?? '';
    },
  };
}
