/** The health reason of a deployment or database that was deleted with its namespace. */
export const namespaceDeletedReason = 'NamespaceDeleted';
