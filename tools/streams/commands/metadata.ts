/** `make metadata`: prints the rows of the metadata table. FORMAT=json prints a JSON list. */
import { metadataLines, metadataRows } from '../fleet/render.ts';
import { runWithFleet } from './open.ts';
import { print } from './print.ts';

await runWithFleet(async (fleet) => {
  const metadata = await fleet.metadata();
  if (fleet.settings.format === 'json') print(JSON.stringify(metadataRows(metadata), null, 2));
  else for (const line of metadataLines(metadata)) print(line);
  return 0;
});
