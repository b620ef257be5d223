export function micromambaArguments(file: string, prefix: string): string[];
