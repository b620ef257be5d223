/** Typed settings from the environment. Read next: definition.ts, setting.ts, load.ts. */
export {
  defineSettings,
  type InferSettings,
  type SettingProblem,
  type SettingsDefinition,
} from './definition.ts';
export {
  backupSettings,
  configFileSettings,
  httpSettings,
  kubeSettings,
  lifecycleSettings,
  lockAddressSettings,
  lockTlsSettings,
  manifestSettings,
  natsSettings,
  ownNamespaceSettings,
  postgresSettings,
  telemetrySettings,
} from './groups.ts';
export { loadSettings } from './load.ts';
export { parseSettings } from './parse.ts';
export { followSecretFiles, overrideSettings } from './rotation.ts';
export { type AnySettings, type Setting, type SettingValues, setting } from './setting.ts';
export { toFileKey } from './settings-file.ts';
