import { describe } from 'vitest';
import { testHelmVersion } from './testing/helm-version.ts';

describe('with Helm 4', () => {
  testHelmVersion('helm');
});
