/** What an export prints, and what it can't express. Pure. */
export { chooseExport } from './choose-export.ts';
export { listOmissions } from './omissions.ts';
