/** Requests to /api/v1/databases, as a user makes them. */

export type Database = {
  readonly id: string;
  readonly name: string;
  readonly resourceName: string;
  readonly healthStatus: string;
};

const headers = { 'content-type': 'application/json', 'x-user-id': 'bench' };

export async function createDatabase(url: string, name: string): Promise<Database> {
  const body = JSON.stringify({ name, engine: 'postgres' });
  const response = await fetch(`${url}/api/v1/databases`, { method: 'POST', headers, body });
  if (response.status !== 202) throw new Error(`${response.status}: ${await response.text()}`);
  return ((await response.json()) as { readonly database: Database }).database;
}

export async function getDatabase(url: string, id: string): Promise<Database> {
  const response = await fetch(`${url}/api/v1/databases/${id}`, { headers });
  if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
  return (await response.json()) as Database;
}
