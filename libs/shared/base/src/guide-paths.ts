/** Where every API serves the documents that a new developer needs, below its own URL. */
export const guidePaths = {
  fromCompose: '/runbooks/docs/getting-started/from-compose',
  fileFormat: '/runbooks/docs/reference/file',
} as const;
