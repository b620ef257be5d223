/**
 * Middleware that isn't needed: X-Ray's header for Lambda, unused log lines (which copy each row of
 * a scan), and the user agent.
 */
export const unusedMiddleware = [
  'recursionDetectionMiddleware',
  'loggerMiddleware',
  'getUserAgentMiddleware',
] as const;
