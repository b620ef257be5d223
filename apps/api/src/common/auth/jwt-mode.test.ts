import { expect, it } from 'vitest';
import { emailProblem } from './jwt-mode.ts';

it.each([
  ['email', false, {}, true],
  ['email', false, { email_verified: false }, false],
  ['email', false, { email_verified: 'False' }, false],
  ['ext.email', true, {}, false],
  ['ext.email', true, { ext: { email_verified: true } }, true],
  ['ext.email', true, { ext: { email_verified: false }, email_verified: true }, false],
  ['sub', true, { email_verified: false }, true],
])('checks the claim %s (required: %s) of %j', (userClaim, isRequired, payload, isOk) => {
  expect(emailProblem(payload, { userClaim, assumeEmailVerified: !isRequired }) === null).toBe(
    isOk,
  );
});
