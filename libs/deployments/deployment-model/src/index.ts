export * from './adoption/index.ts';
export * from './changes/index.ts';
export * from './export/index.ts';
export * from './health/index.ts';
export * from './pod/index.ts';
export * from './policy/index.ts';
export * from './requests/index.ts';
export * from './spec/index.ts';
