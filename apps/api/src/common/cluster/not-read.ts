/** The health fields for a resource whose state hasn't been read from the cluster for too long. */
export function toUnknownHealth(unreadSince: Date, lastHealth: string) {
  return {
    healthReason: 'NotRead',
    healthSince: unreadSince.toISOString(),
    healthMessage: `The cluster has not been read since ${unreadSince.toISOString()}. The last known health was ${lastHealth}.`,
  };
}
