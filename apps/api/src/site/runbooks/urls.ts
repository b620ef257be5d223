/** The addresses of the runbooks, and of the other documents, to which they link. */

export const indexUrl = '/runbooks/';

/**
 * `/runbooks/quota` for `runbooks/quota.md`, and `/runbooks/docs/setup` for `setup.md`. A README has
 * the address of its folder.
 *
 * @param file a document or a folder, relative to docs/
 */
export function toRunbookUrl(file: string): string {
  const path = file.replace(/(?:\/README)?\.md$|\/$/, '');
  if (path === 'runbooks') return indexUrl;
  return path.startsWith('runbooks/') ? `/${path}` : `${indexUrl}docs/${path}`;
}
