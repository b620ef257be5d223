/** Types that all stores share. */

export const SubjectKind = { Deployment: 'deployment', Database: 'database' } as const;
export type SubjectKind = (typeof SubjectKind)[keyof typeof SubjectKind];

export type Page<Item> = { readonly items: readonly Item[]; readonly next: PageKey | null };
/** The end of a page. The API puts it into an opaque cursor, together with the filters. */
export type PageKey = { readonly after: string; readonly id: string };
export type PageInput = { readonly limit: number; readonly after: PageKey | null };
