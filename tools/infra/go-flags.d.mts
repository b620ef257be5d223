export const compilerFlags: readonly string[];
export const quickCompilerFlags: readonly string[];
export const compilerEnvironment: Readonly<Record<string, string>>;
