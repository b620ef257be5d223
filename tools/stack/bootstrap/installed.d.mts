export function whyInstall(
  lockText: string,
  installedText: string | null,
  tools: boolean,
): string | null;
export function hasTools(installedText: string | null): boolean;
export function listRequiredFolders(lockText: string, tools: boolean): string[];
