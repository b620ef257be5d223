/** Where every API serves the documents that a new developer needs, below its own URL. */
export const guidePaths = {
  fromCompose: '/runbooks/docs/getting-started/from-compose',
  fileFormat: '/runbooks/docs/reference/file',
} as const;

/** The documents that messages refer to. A test of the API requests each of them. */
export const citedPaths = {
  adoptDeployment: '/runbooks/docs/deployments/adopt',
  adoptDatabase: '/runbooks/docs/databases/adopt',
  backups: '/runbooks/docs/databases/backups',
  backupAndRestore: '/runbooks/backup-and-restore',
  previews: '/runbooks/docs/deployments/previews',
  previewPools: '/runbooks/docs/operations/preview-pools',
} as const;

/** Names a document in a message. Its reader has the API's URL, but not the repository. */
export function citeGuide(guide: keyof typeof citedPaths): string {
  return `${citedPaths[guide]} on the Windlass server`;
}
