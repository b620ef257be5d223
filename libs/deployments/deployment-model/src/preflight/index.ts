/** Checks a change against the objects that it refers to. Pure. Start with preflight.ts. See ADR 0080. */
export * from './preflight.ts';
export { checkCertificate, listReferences, type Reference } from './references.ts';
export * from './types.ts';
