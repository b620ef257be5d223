type UnknownHealth = {
  readonly healthReason: string;
  readonly healthSince: string;
  readonly healthMessage: string;
};

/** The health fields for a resource whose state hasn't been read from the cluster for too long. */
export function toUnknownHealth(unreadSince: Date, lastHealth: string): UnknownHealth {
  return {
    healthReason: 'NotRead',
    healthSince: unreadSince.toISOString(),
    healthMessage: `The cluster has not been read since ${unreadSince.toISOString()}. The last known health was ${lastHealth}.`,
  };
}
