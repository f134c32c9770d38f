/**
 * A real browser for page tests: the system's Chromium or Chrome, never a downloaded one. On GitHub and
 * under `npm run test:all`, screenshots are saved in `.cache/pages`.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';
import { test } from 'vitest';
import { EXHAUSTIVE } from '../tiers.ts';

/** The headless shell is the cheapest, because a whole browser builds a hidden window for each page. */
const PATHS = [
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/google-chrome',
  '/usr/bin/chromium-browser',
];
const PICTURES = fileURLToPath(new URL('../../.cache/pages', import.meta.url));
const HOW = 'install it, for example with "apt-get install chromium"';

/** Desktop and phone widths. */
export const WIDTHS = [1400, 390] as const;

/** How long a page may take to show something. The limit catches a missing element, not a slow machine. */
export const PAGE_TIMEOUT_MS = 120_000;

const browserPath = PATHS.find((each) => existsSync(each));

/**
 * Whether pages can be tested. A missing browser is reported, and is a failure on GitHub, whose runners have
 * Chrome.
 */
export function hasBrowser(): boolean {
  if (browserPath !== undefined) return true;
  const notice = `there is no Chromium: pages are NOT TESTED in a browser; ${HOW}`;
  console.log(notice);
  test.skipIf(process.env.GITHUB_ACTIONS === undefined)(notice, () => {
    throw new Error(notice);
  });
  return false;
}

export async function openBrowser(): Promise<Browser> {
  // The sandbox is unavailable to root; these tests open only pages that they generated.
  const args = ['--no-sandbox', '--disable-background-networking'];
  return chromium.launch({ executablePath: browserPath!, args });
}

/** Takes screenshots at desktop and phone widths, in light and dark mode. No test reads them. */
export async function keepPictures(page: Page, name: string): Promise<void> {
  if (!EXHAUSTIVE && process.env.GITHUB_ACTIONS === undefined) return;
  const before = page.viewportSize();
  for (const width of WIDTHS) {
    await page.setViewportSize({ width, height: 900 });
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({
        path: path.join(PICTURES, `${name}-${width}-${colorScheme}.png`),
        fullPage: true,
      });
    }
  }
  await page.emulateMedia({ colorScheme: null });
  if (before !== null) await page.setViewportSize(before);
}
