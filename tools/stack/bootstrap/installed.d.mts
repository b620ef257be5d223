export function whyInstall(lockText: string, installedText: string | null): string | null;
export function listRequiredFolders(lockText: string): string[];
