/**
 * Parameters that only the operators may set. Some could make the database unreachable. The others
 * would read files of the pod, such as the token of the operator's service account, overwrite files,
 * or run code in the pod.
 */

const postgresFiles = [
  'config_file',
  'dynamic_library_path',
  'extension_control_path',
  'external_pid_file',
  'ident_file',
  'include',
  'include_dir',
  'include_if_exists',
  'krb_server_keyfile',
  'log_directory',
  'log_filename',
  'ssl_ca_file',
  'ssl_cert_file',
  'ssl_crl_dir',
  'ssl_crl_file',
  'ssl_dh_params_file',
  'ssl_key_file',
] as const;

/** PostgreSQL passes their values to a shell. */
const postgresCommands = [
  'archive_cleanup_command',
  'archive_command',
  'recovery_end_command',
  'restore_command',
  'ssl_passphrase_command',
] as const;

export const postgresOwnParameters = [
  ...postgresFiles,
  ...postgresCommands,
  'data_directory',
  'hba_file',
  'listen_addresses',
  'port',
  'unix_socket_directories',
] as const;

const mySqlFiles = [
  'early_plugin_load',
  'general_log_file',
  'init_file',
  'log_error',
  'pid_file',
  'plugin_dir',
  'plugin_load',
  'plugin_load_add',
  'secure_file_priv',
  'slow_query_log_file',
] as const;

export const mySqlOwnParameters = [
  ...mySqlFiles,
  'bind_address',
  'datadir',
  'port',
  'server_id',
] as const;

const redisFiles = [
  'aclfile',
  'enable_debug_command',
  'enable_module_command',
  'enable_protected_configs',
  'include',
  'loadmodule',
  'logfile',
  'pidfile',
] as const;

export const redisOwnParameters = [
  ...redisFiles,
  'bind',
  'dir',
  'masterauth',
  'port',
  'requirepass',
] as const;
