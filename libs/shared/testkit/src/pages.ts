/** Checks a page of the console in a browser. For the console's tests and for tools/pictures. */
import axe from 'axe-core';
import type { Page } from 'playwright-core';

export const phone = { width: 360, height: 740 };
export const desktop = { width: 1_440, height: 900 };

/** Returns axe violations and horizontal overflow. Leaves the colour scheme set. */
export async function defectsIn(page: Page, colorScheme: 'light' | 'dark'): Promise<string[]> {
  if (!(await page.evaluate<boolean>("'axe' in window"))) await page.evaluate(axe.source);
  await page.emulateMedia({ colorScheme });
  await page.locator(`html[data-mantine-color-scheme=${colorScheme}]`).waitFor();
  const { violations } = await page.evaluate<axe.AxeResults>(`
    Promise.allSettled(document.getAnimations().map((each) => each.finished))
      .then(() => axe.run({ resultTypes: ['violations'] }))`);
  const isTooWide = await page.evaluate<boolean>(
    'document.documentElement.scrollWidth > innerWidth',
  );
  return [
    ...violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
    ...(isTooWide ? ['wider than the screen'] : []),
  ];
}
