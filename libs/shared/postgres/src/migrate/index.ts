/** Migrations of the database. Read next: migrate.ts, and main.ts for the command. */
export { toPostgresTls } from '../connection-options.ts';
export { migrate } from './migrate.ts';
