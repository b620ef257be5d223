import type { natsSettings, SettingValues } from '@windlass/config';
import { type Bus, type ConnectOptions, connectNats } from './bus.ts';

type NatsSettings = SettingValues<typeof natsSettings>;

type App = Pick<ConnectOptions, 'log' | 'metrics' | 'connectDeadlineMs'> & {
  readonly app: string;
  readonly settings: NatsSettings;
  readonly lifetime: { readonly signal: AbortSignal };
};

/** `connectNats` with the name and the settings of an app. Stops waiting when the app stops. */
export function connectAppToNats({ app: name, settings, lifetime, ...options }: App): Promise<Bus> {
  return connectNats({ ...options, ...toNatsOptions(settings), name, signal: lifetime.signal });
}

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
