/** Migrations of the database. Read next: migrate.ts, and main.ts for the command. */
export { postgresTls } from '../connection-options.ts';
export { migrate } from './migrate.ts';
