/**
 * Headers of every response. They keep browsers from running or embedding a response. A page that
 * needs scripts must set a Content-Security-Policy of its own.
 */
export const securityHeaders = {
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
} as const;
