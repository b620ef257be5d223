/** Builds the spec for an export, and lists the fields that it can't express. Pure. */
export { chooseExport } from './choose-export.ts';
export { listOmissions } from './omissions.ts';
