/** Investigating a failed run in a browser: what broke, how to reproduce it, and since when. */
import { appendFileSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import partition from '../../nemeses/partition/index.ts';
import pages from '../../reports/sites/browse/index.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import { exportSite } from '../../src/serve/export-site.ts';
import { Router } from '../../src/serve/router.ts';
import { RunIndex } from '../../src/serve/run-index.ts';
import { startServer } from '../../src/serve/server.ts';
import { Site } from '../../src/serve/site.ts';
import { type StoredSample, storedSample } from '../../src/serve/testing/stored-sample.ts';
import { hasBrowser, keepPictures, openBrowser, PAGE_TIMEOUT_MS, WIDTHS } from '../browser/chromium.ts';

const POISON = '"><img src=x onerror=alert(1)><script>alert(1)</script>\u202e';
const DAY_MS = 86_400_000;

describe.runIf(hasBrowser())('in a browser', () => {
  const home = mkdtempSync(path.join(tmpdir(), 'faultline-browse-'));
  const runsDir = path.join(home, 'runs');
  const index = new RunIndex(runsDir);
  const nemeses = async () => [partition];
  /** Console errors and attempts to open anything, from any page. */
  const complaints: string[] = [];
  let browser: Browser;
  let server: Server;
  let url: string;

  const store = (day: number, sample: Pick<StoredSample, 'valid'> & Partial<StoredSample>) =>
    storedSample({ runsDir, startedAt: new Date(Date.UTC(2026, 10, 1) + day * DAY_MS), ...sample });

  beforeAll(async () => {
    for (let day = 0; day < 6; day++) await store(day, { valid: true, scenario: { seed: day, bug: null } });
    await store(6, { valid: 'unknown', poison: POISON, scenario: { target: POISON, seed: 6 } });
    await store(7, { valid: false, scenario: { seed: 42, bug: null }, hasReport: true });
    const router = new Router(new Site({ index, nemeses }), pages.render);
    const onError = (thrown: unknown) => complaints.push(String(thrown));
    server = await startServer({ router, host: '127.0.0.1', port: 0, onError });
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    browser = await openBrowser();
  });
  // A page that stays open keeps polling the server.
  afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
  afterAll(async () => {
    await browser.close();
    server.closeAllConnections();
    server.close();
    rmSync(home, { recursive: true, force: true });
  });

  async function open(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const context = await browser.newContext({ viewport: { width: WIDTHS[0], height: 900 }, ...options });
    context.setDefaultTimeout(PAGE_TIMEOUT_MS);
    const page = await context.newPage();
    page.on('console', (message) => {
      if (message.type() === 'error') complaints.push(message.text());
    });
    page.on('pageerror', (error) => complaints.push(String(error)));
    page.on('dialog', (dialog) => {
      complaints.push(dialog.message());
      void dialog.dismiss();
    });
    await page.goto(address);
    return page;
  }

  it('the latest failure comes first, with its reproduce command and a link to its report', async () => {
    const page = await open(url, { permissions: ['clipboard-read', 'clipboard-write'] });
    const alarm = page.locator('header.hero');
    expect(await alarm.boundingBox()).toMatchObject({ y: expect.toSatisfy((y: number) => y < 100) });
    expect(await alarm.textContent()).toMatch(/INVALID.*read/s);
    await alarm.getByRole('button', { name: 'Copy' }).click();
    await expect
      .poll(() => page.evaluate('navigator.clipboard.readText()'))
      .toMatch(/^npx --no-install faultline .*\S$/);
    await keepPictures(page, 'runs');
    await alarm.getByRole('link', { name: 'Report', exact: true }).click();
    await page.waitForURL(/report\.html$/);
    expect(await page.locator('.badge').first().textContent()).toContain('INVALID');
    // The report's own script runs, in a sandbox.
    await expect.poll(() => page.locator('canvas').first().getAttribute('width')).not.toBeNull();
  });

  it('runs can be searched, filtered and sorted, and the URL retains the selection', async () => {
    const page = await open(url);
    await page.getByRole('combobox', { name: 'verdict' }).selectOption('valid');
    await page.waitForURL(/verdict=valid/);
    expect(await page.locator('.runs tbody tr').count()).toBe(6);
    await page.getByRole('link', { name: 'started (UTC)' }).click();
    await page.waitForURL(/sort=date/);
    expect(await page.locator('.runs tbody tr').first().textContent()).toContain('2026-11-01');
    await page.getByRole('searchbox').fill('seed4');
    await page.keyboard.press('Enter');
    await page.waitForURL(/q=seed/);
    expect(await page.locator('.runs tbody tr').count()).toBe(1);
  });

  it('two runs can be selected and compared', async () => {
    const page = await open(url);
    await page.getByRole('checkbox').nth(0).check();
    await page.getByRole('checkbox').nth(2).check();
    await page.getByRole('button', { name: 'Compare two' }).click();
    await page.waitForURL(/compare\.html/);
    await page.locator('.sides .badge').nth(1).waitFor();
    expect(await page.locator('.sides .badge').allTextContents()).toEqual(['✓ Valid', '✗ INVALID']);
    expect(await page.getByText('differs').count()).toBeGreaterThan(0);
    await keepPictures(page, 'comparison');
  });

  it('a scenario shows since when it has been failing', async () => {
    const page = await open(`${url}scenarios.html`);
    await page.locator('.scenario a').first().click();
    await page.waitForURL(/scenarios\//);
    expect(await page.locator('h1').textContent()).toBe('Invalid in the last run; valid before that');
    await keepPictures(page, 'scenario');
    await page.locator('.signs a').last().click();
    await page.waitForURL(/runs\/.*seed42/);
  });

  it('a run in progress is followed to its end', async () => {
    const dir = await store(8, {
      valid: true,
      isUnderWay: true,
      scenario: { seed: 8, nemeses: ['partition'] },
    });
    // A run counts as abandoned 30 s after its last change, and a busy machine may need longer.
    const tomorrow = new Date(Date.now() + DAY_MS);
    utimesSync(dir, tomorrow, tomorrow);
    // The index reuses its last scan for a moment.
    await expect.poll(() => index.run(path.basename(dir))).toBeDefined();
    const page = await open(`${url}runs/latest/`);
    const ok = page.locator('#progress dd').nth(1);
    const before = Number(await ok.textContent());
    expect(before).toBeGreaterThan(0);
    await keepPictures(page, 'under-way');
    const op = (index: number, type: string) =>
      `{"index":${index},"time":19000000000,"type":"${type}","process":9999,"f":"read","value":1}\n`;
    appendFileSync(path.join(dir, 'history.jsonl'), op(1_000_000, 'invoke') + op(1_000_001, 'ok'));
    await expect.poll(async () => Number(await ok.textContent())).toBe(before + 1);
    writeFileSync(
      path.join(dir, 'result.part'),
      JSON.stringify(sampleRun({ valid: true, opCount: 200 }).result),
    );
    renameSync(path.join(dir, 'result.part'), path.join(dir, 'result.json'));
    await expect.poll(() => page.locator('.badge').textContent()).toBe('✓ Valid');
    rmSync(dir, { recursive: true });
    await expect.poll(() => index.run(path.basename(dir))).toBeUndefined();
  });

  it('everything can be read and selected without JavaScript', async () => {
    const page = await open(url, { javaScriptEnabled: false });
    await page.getByRole('searchbox').fill('seed3');
    await page.getByRole('button', { name: 'Show' }).click();
    await page.waitForURL(/q=seed/);
    await page.locator('.runs tbody a').first().click();
    await page.waitForURL(/runs\/.*seed3/);
    expect(await page.locator('.badge').textContent()).toBe('✓ Valid');
  });

  it('fits a phone, and every control has an accessible name', async () => {
    const page = await open(url, { viewport: { width: WIDTHS[1], height: 844 } });
    const run = await page.locator('.runs tbody a').first().getAttribute('href');
    for (const address of ['index.html', 'scenarios.html', run!]) {
      await page.goto(url + address);
      expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), address).toBe(true);
      const nameless = page.locator(
        'a:not([aria-label]):empty, button:not([aria-label]):empty, img:not([alt])',
      );
      expect(await nameless.count(), address).toBe(0);
    }
  });

  it('the exported site works from disk', async () => {
    const directory = path.join(home, 'site');
    await exportSite({ site: new Site({ index, nemeses, isStatic: true }), directory, render: pages.render });
    const page = await open(pathToFileURL(path.join(directory, 'index.html')).href);
    await page.getByRole('combobox', { name: 'verdict' }).selectOption('valid');
    await page.waitForURL(/verdict=valid/);
    expect(await page.locator('.runs tbody tr').count()).toBe(6);
    await page.getByRole('link', { name: 'started (UTC)' }).click();
    await page.waitForURL(/sort=/);
    expect(await page.locator('.runs tbody tr').first().textContent()).toContain('2026-11-01');
    await page.goto(pathToFileURL(path.join(directory, 'index.html')).href);
    await page.getByRole('link', { name: 'This run' }).click();
    await page.getByRole('link', { name: 'Compare with the previous run' }).click();
    // A click does not wait for the new page, and neither does `allTextContents`.
    await page.locator('.sides .badge').nth(1).waitFor();
    expect(await page.locator('.sides .badge').allTextContents()).toEqual(['✓ Valid', '✗ INVALID']);
  });

  it('no content of a run was executed, and no page logged an error', () => expect(complaints).toEqual([]));
});
