/** The step viewer of the report in a real browser, at desktop and phone width. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import html from '../../reports/html/index.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import type { RunSteps } from '../../src/views/steps.ts';
import { hasBrowser, openBrowser, PAGE_TIMEOUT_MS, WIDTHS } from '../browser/chromium.ts';
import { lostWrite } from '../node-simulation/gateway-store.ts';
import { scratchDirectory } from '../setup/scratch.ts';

const POISON = '</script><img src=x onerror=alert(1)>';

describe.runIf(hasBrowser())('the step viewer', () => {
  const errors = [];
  let browser: Browser;
  let run: RunSteps;

  beforeAll(async () => {
    ({ run } = await lostWrite());
    browser = await openBrowser();
  });
  afterAll(() => browser?.close());

  async function open(steps, width) {
    const cause = { summary: '', findings: [], curve: [], story: { lanes: [], leftOut: 0, rows: [] }, steps };
    const file = path.join(scratchDirectory('faultline-steps-'), 'report.html');
    writeFileSync(file, await html.render({ ...sampleRun({ valid: false }), cause }));
    const page = await browser.newPage({ viewport: { width, height: 900 } });
    page.setDefaultTimeout(PAGE_TIMEOUT_MS);
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('dialog', (dialog) => errors.push(dialog.message()));
    await page.goto(pathToFileURL(file).href);
    const text = (selector) => page.locator(selector).textContent();
    return { page, text, rows: page.locator('.step-list [role=option]:visible') };
  }

  it.each(WIDTHS)('steps through a run at a width of %i', async (width) => {
    const { page, text, rows } = await open(run, width);
    const selected = () => text('.step-list [aria-selected]');
    expect(await selected()).toContain('rename values.tmp to values.json');
    await page.locator('.step-list').press('ArrowLeft');
    expect(await selected()).toContain('write 7 on key 0');
    await page.locator('.step-list').press('ArrowDown');
    expect(await text('.step-details dl')).toContain('{"put":"0","value":7}');
    expect(await text('.excerpt mark')).toContain('ask({ put: key');
    await page
      .getByRole('button', { name: /store-client\.ts/ })
      .first()
      .click();
    expect(await text('.excerpt mark')).toContain('socket.write(');

    await page.locator('.step-list').press('ArrowRight');
    await page.getByRole('button', { name: 'Next operation or fault' }).click();
    expect(await selected()).toContain('cut-power');
    await page.locator('.step-list').press('End');
    expect(await selected()).toContain('read key 0: ok null');
    const [list, row] = await Promise.all(
      ['.step-list', '.step-list [aria-selected]'].map((each) => page.locator(each).boundingBox()),
    );
    expect(row.y + row.height).toBeLessThanOrEqual(list.y + list.height + 1);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);

    const shown = run.steps.filter(({ isRoutine, isFolded }) => !isRoutine && !isFolded);
    expect(await rows.count()).toBe(shown.length);
    const firstRun = run.steps.indexOf(shown[0]);
    await page.getByText(`▸ ${firstRun} steps`).first().click();
    expect(await rows.count()).toBe(shown.length + firstRun);
    await page.getByLabel('folded steps').check();
    expect(await rows.count()).toBe(run.steps.length);
    await page.getByLabel('Filter the steps').fill('rename');
    expect(await rows.count()).toBe(1);
    expect(await text('.excerpt mark')).toContain('fs.rename');
    await page.getByLabel('Filter the steps').fill('no such step');
    expect(await text('.step-position')).toBe('No step matches');
    expect(errors).toEqual([]);
  });

  it.each([
    ['the main step', [{ emphasis: 'cited' }, { emphasis: 'main' }, { emphasis: 'cited' }]],
    ['the last cited step', [{ emphasis: 'cited' }, { emphasis: 'cited' }, { isWitness: true }]],
    ['the last step of the witness', [{ isWitness: true }, { isWitness: true }, { emphasis: 'related' }]],
  ])('opens at %s', async (_, marks) => {
    const steps = marks.map((mark, atMs) => ({ kind: 'log', atMs, lanes: ['n1'], title: 'step', ...mark }));
    const { text } = await open({ steps, frames: [], addresses: [], omitted: 0 }, WIDTHS[0]);
    expect(await text('.step-position')).toBe('Step 2 of 3');
  });

  it("shows a program's data and source as text", async () => {
    const step = {
      kind: POISON,
      atMs: 1,
      lanes: [POISON],
      title: POISON,
      body: POISON,
      notes: [POISON],
      stack: [0, 9],
    };
    const frames = [{ file: POISON, line: 1, name: POISON, excerpt: { firstLine: 1, lines: [POISON] } }];
    const { page, text } = await open({ steps: [step], frames, addresses: [], omitted: 0 }, WIDTHS[0]);
    expect(await text('.excerpt mark')).toContain(POISON);
    expect(await page.locator('.excerpt').getAttribute('tabindex')).toBe('0');
    expect(await page.locator('#cause img').count()).toBe(0);
    expect(errors).toEqual([]);
  });
});
