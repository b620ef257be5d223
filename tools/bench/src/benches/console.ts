/** The time from opening the console, with an empty cache, until the overview is filled. */
import { required } from '@windlass/base';
import { findChromium } from '@windlass/testkit';
import { type Browser, chromium } from 'playwright-core';
import { startPlatform } from '../parts/platform.ts';
import { printResult, printTable } from '../parts/report.ts';
import { percentile } from '../parts/statistics.ts';

const loads = 7;
/** 10 Mbit/s, with the round trip of a home office. */
const network = {
  offline: false,
  latency: 20,
  downloadThroughput: 1_250_000,
  uploadThroughput: 1_250_000,
};
const cpuSlowdown = 4;
/** Part of the API's response. */
const filledText = 'Control plane';

export async function benchConsole(): Promise<void> {
  const executablePath = required(findChromium(), 'Chromium on the PATH, or in CHROMIUM');
  await using platform = await startPlatform();
  const { url } = await platform.startApp('single-pod', { ADMIN_USERS: 'admin' });
  await using browser = await chromium.launch({ executablePath });
  const rows = [];
  for (let count = 0; count < loads; count += 1) rows.push(await load(browser, url));
  printTable('Loading the overview at 10 Mbit/s with 4× CPU throttling', rows);
  const times = rows.map(({ filledMs }) => filledMs);
  printResult({ name: 'console.load', ours: percentile(times, 0.5), peer: null });
}

async function load(browser: Browser, url: string) {
  // Simulates a proxy in front of the API.
  await using context = await browser.newContext({ extraHTTPHeaders: { 'x-user-id': 'admin' } });
  const page = await context.newPage();
  const devTools = await context.newCDPSession(page);
  await devTools.send('Network.enable');
  await devTools.send('Network.emulateNetworkConditions', network);
  await devTools.send('Emulation.setCPUThrottlingRate', { rate: cpuSlowdown });
  let bytes = 0;
  devTools.on('Network.loadingFinished', ({ encodedDataLength }) => {
    bytes += encodedDataLength;
  });
  // Measured in the page, after the frame with the text. Polling from here would slow it down.
  await page.addInitScript(`window.filled = new Promise((resolve) => {
    new MutationObserver(() => {
      if (!document.body?.textContent.includes('${filledText}')) return;
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
    }).observe(document, { childList: true, characterData: true, subtree: true });
    setTimeout(() => resolve(Infinity), 60000);
  })`);
  await page.goto(`${url}/console/`);
  const filledMs = await page.evaluate<number>('window.filled');
  return { filledMs, kilobytes: bytes / 1_000 };
}
