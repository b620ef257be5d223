import type { Area } from '../context.ts';

export const logs: Area = { tests() {} };
