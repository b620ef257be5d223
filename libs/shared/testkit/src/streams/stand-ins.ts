/** How programs connect to the stand-ins for Kinesis and DynamoDB, which accept any credentials. */
export const standInAws = {
  region: 'us-east-1',
  credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
} as const;

export type StreamServers = {
  readonly kinesisUrl: string;
  readonly dynamodbUrl: string;
  readonly natsUrl: string;
};

/** The same settings as environment variables, plus the address of NATS. */
export function standInEnv({ dynamodbUrl, kinesisUrl, natsUrl }: StreamServers) {
  return {
    AWS_ENDPOINT_URL_KINESIS: kinesisUrl,
    AWS_ENDPOINT_URL_DYNAMODB: dynamodbUrl,
    AWS_REGION: standInAws.region,
    AWS_ACCESS_KEY_ID: standInAws.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: standInAws.credentials.secretAccessKey,
    NATS_URL: natsUrl,
  };
}
