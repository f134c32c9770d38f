/** The report in a real browser: no text from a system executes, and the timeline can be navigated. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import html from '../../reports/html/index.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import type { DiagramRow, ReportInput } from '../../src/index.ts';
import { hasBrowser, keepPictures, openBrowser, PAGE_TIMEOUT_MS } from '../browser/chromium.ts';

const POISON = '</script><img src=x onerror=alert(1)><script>alert(1)</script>\u202e';

describe.runIf(hasBrowser())('a report in a browser', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-report-'));
  /** Errors, dialogs and requests of any page. */
  const errors: string[] = [];
  let browser: Browser;

  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function open(name: string, poison: string, more: Partial<ReportInput> = {}): Promise<Page> {
    const file = path.join(directory, `${name}.html`);
    writeFileSync(file, await html.render({ ...sampleRun({ valid: false, poison }), ...more }));
    const page = await browser.newPage({ viewport: { width: 1400, height: 1000 } });
    page.setDefaultTimeout(PAGE_TIMEOUT_MS);
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('dialog', (dialog) => errors.push(`dialog: ${dialog.message()}`));
    page.on('request', (request) => {
      if (request.url() !== pathToFileURL(file).href) errors.push(request.url());
    });
    await page.goto(pathToFileURL(file).href);
    return page;
  }

  const viewOf = (page: Page) =>
    page.evaluate<number[]>('[faultline.timeline.state.from, faultline.timeline.state.until]');

  it('names the failing round, opens the timeline on it, and goes to another round', async () => {
    const { result } = sampleRun({ valid: false, poison: '' });
    const endMs = Math.ceil(result.durationMs);
    const round = { nemeses: ['kill'], nemesisTargets: [], nemesisIntervalS: 1, rate: 5, timeLimitS: 1 };
    const page = await open('rounds', '', {
      result: {
        ...result,
        scenario: { ...result.scenario, rounds: [round, { ...round, recipe: POISON }] },
        evidence: { ...result.evidence, rounds: [{ beginMs: 1, healedMs: 2 }, { beginMs: 3 }] },
        failingRound: { index: 1, isAfterRounds: false },
      },
    });
    expect(await page.locator('.hero').textContent()).toContain('appeared in round 2 of 2 (</script><img');
    const [from, until] = await viewOf(page);
    expect([from, until >= 1000 * (endMs - 1)]).toEqual([3000, true]);
    await page.locator('.hero').getByRole('link', { name: 'Timeline' }).click();
    await page.locator('#timeline-round').selectOption('round 1 of 2 (kill)');
    expect(await viewOf(page)).toEqual([1000, 3000]);
    expect(errors).toEqual([]);
  });

  it('zooms into the Lamport diagram, and out of it', async () => {
    const rows = (['outline', 'steps', 'all'] as const).map(
      (detail, atMs): DiagramRow => ({ kind: 'said', detail, atMs, lanes: ['n1'], text: detail }),
    );
    const cause = { summary: '', findings: [], curve: [], story: { lanes: ['n1'], leftOut: 0, rows } };
    const page = await open('cause', '', { cause });
    const shown = page.locator('#cause .story li:visible');
    expect(await shown.count()).toBe(2);
    await page.getByLabel('all messages and syncs').check();
    expect(await shown.count()).toBe(3);
    await page.getByLabel('operations and faults').check();
    expect(await shown.allTextContents()).toEqual([expect.stringContaining('outline')]);
  });

  it('draws a message from its row down to its arrival', async () => {
    const rows: DiagramRow[] = [
      { kind: 'message', atMs: 1, arrivesMs: 3, lanes: ['n1', 'n2'], text: 'append' },
      { kind: 'said', atMs: 2, lanes: ['n1'], text: 'meanwhile' },
      { kind: 'said', atMs: 3, lanes: ['n2'], text: 'received' },
    ];
    const cause = { summary: '', findings: [], curve: [], story: { lanes: ['n1', 'n2'], leftOut: 0, rows } };
    const page = await open('arrows', '', { cause });
    const arrow = (await page.locator('.flights path').boundingBox())!;
    const last = (await page.locator('#cause .story li').last().boundingBox())!;
    expect(arrow.y + arrow.height).toBeGreaterThan(last.y);
    expect(arrow.y + arrow.height).toBeLessThan(last.y + last.height);
  });

  it('shows the anomaly first, then the selection made by mouse, keyboard and filters', async () => {
    const page = await open('report', '');
    const [from, until] = await viewOf(page);
    const canvas = page.locator('#timeline-canvas');
    expect(await canvas.isVisible()).toBe(false);
    await page.locator('.lead [data-op]').first().click();
    expect(await canvas.isVisible()).toBe(true);
    await canvas.scrollIntoViewIfNeeded();
    await canvas.press('0');
    expect((await viewOf(page))[0]).toBe(0);
    const { x, y, width } = (await canvas.boundingBox())!;
    await page.mouse.move(x + width / 2, y + 20);
    await page.mouse.down();
    await page.mouse.move(x + (3 * width) / 4, y + 20, { steps: 5 });
    await page.mouse.up();
    const brushed = await viewOf(page);
    expect(brushed[0]).toBeGreaterThan(5e6);
    expect(brushed[1]! - brushed[0]!).toBeLessThan(10e6);
    await canvas.press('w');
    expect(await viewOf(page)).toEqual([from, until]);
    await page.selectOption('[name=outcome]', 'fail');
    const failed = sampleRun({ valid: false }).result.counts.fail;
    expect(await page.textContent('#timeline-count')).toMatch(new RegExp(`^${failed} of `));
    await keepPictures(page, 'report');
    expect(errors).toEqual([]);
  });

  it('has charts that follow the filters and the selected range', async () => {
    const page = await open('charts', '');
    for (const id of ['timeline', 'latency', 'rate']) await page.click(`#${id} > summary`);
    const { history } = sampleRun({ valid: false });
    const reads = [...history].filter((op) => op.type === 'invoke' && op.f === 'read');
    const count = page.locator('[data-latency=read] .count');
    const rate = page.locator('#rate .chart');
    const [wholeCount, wholeRate] = [await count.textContent(), await rate.innerHTML()];
    expect(wholeCount).toBe(`${reads.length} operations`);

    await page.fill('[name=key]', '3');
    await page.selectOption('[name=outcome]', 'ok');
    const own = reads.filter((op) => op.key === 3 && history.outcomeOf(op.index) === 'ok');
    await expect.poll(() => count.textContent()).toBe(`${own.length} operations`);
    await expect.poll(() => page.locator('#latency .dots.fail[d^=M]').count()).toBe(0);

    await rate.scrollIntoViewIfNeeded();
    const { x, y, width } = (await rate.boundingBox())!;
    await page.mouse.move(x + width / 4, y + 60);
    await page.mouse.down();
    await page.mouse.move(x + width / 2, y + 60, { steps: 5 });
    await page.mouse.up();
    const [from, until] = await viewOf(page);
    expect([from! / 1e6, until! / 1e6].map(Math.round)).toEqual([5, 10]);
    const inView = own.filter((op) => op.timeNs >= from! * 1e3 && op.timeNs <= until! * 1e3);
    await expect.poll(() => count.textContent()).toBe(`${inView.length} operations`);

    await page.click('#timeline-filter [type=reset]');
    await page.click('[data-view=all]');
    await expect.poll(() => count.textContent()).toBe(wholeCount);
    expect(await rate.innerHTML()).toBe(wholeRate);
    expect(errors).toEqual([]);
  });

  it('opens the timeline at the moment of the strip that is clicked, or chosen by keyboard', async () => {
    const page = await open('strip', '');
    const anomalyView = await viewOf(page);
    const endUs = await page.evaluate<number>('faultline.timeline.data.endUs');
    const percents = async () => (await viewOf(page)).map((us) => Math.round((100 * us) / endUs));
    const drawing = page.locator('#strip .track > svg');
    const { width, height } = (await drawing.boundingBox())!;
    await drawing.click({ position: { x: width / 4, y: height / 2 } });
    expect(await page.locator('#timeline-canvas').isVisible()).toBe(true);
    expect(await percents()).toEqual([20, 30]);
    await page.locator('#strip [role=slider]').press('Enter');
    expect(await viewOf(page)).toEqual(anomalyView);
    for (const key of ['End', ...Array(5).fill('ArrowLeft'), 'Enter'])
      await page.locator('#strip [role=slider]').press(key);
    expect(await percents()).toEqual([85, 95]);
    await page.locator('#strip .pin path').click();
    expect(await viewOf(page)).toEqual(anomalyView);
    expect(errors).toEqual([]);
  });

  it('keeps the range, the filters and the selected operation in the URL', async () => {
    const page = await open('url', '');
    const said = page.locator('#timeline-said');
    await page.locator('.lead [data-op]').first().click();
    await page.locator('#timeline-canvas').press('-');
    await page.selectOption('[name=outcome]', 'ok');
    await page.fill('[name=text]', 'a&b=#%');
    await expect.poll(() => page.url()).toMatch(/#timeline\?from=.*&op=\d+&outcome=ok&text=a%26b%3D%23%25$/);
    const [url, view, selected] = [page.url(), await viewOf(page), await said.textContent()];
    await page.goto('about:blank');
    await page.goto(url);
    expect(await said.isVisible()).toBe(true);
    expect(await viewOf(page)).toEqual(view.map((us) => expect.closeTo(us, -1)));
    expect(await said.textContent()).toBe(selected);
    expect(await page.inputValue('[name=text]')).toBe('a&b=#%');
    expect(await page.textContent('#timeline-count')).toMatch(/^0 of /);
    expect(errors).toEqual([]);
  });

  it('ignores a damaged fragment, and still follows anchors', async () => {
    const page = await open('fragment', '');
    const initial = await viewOf(page);
    const go = (hash: string) =>
      page.evaluate(
        `new Promise((done) => { onhashchange = done; location.hash = '${hash}'; }).then(() => 0)`,
      );
    const ranges = ['from=x&until=2', 'from=1', 'from=2&until=1', 'from=900&until=901', 'from=%E0&until='];
    const others = ['op=99999999', 'anomaly=9', 'outcome=no'].map((each) => `from=1&until=2&${each}`);
    for (const query of [...ranges, ...others]) {
      await go(`timeline?${query}`);
      expect(await viewOf(page), query).toEqual(initial);
    }
    await go('timeline');
    expect(await page.locator('#timeline-canvas').isVisible()).toBe(true);
    await go('timeline?from=1&until=2');
    expect(await viewOf(page)).toEqual([1e6, 2e6]);
    expect(errors).toEqual([]);
  });

  it('lists the log lines in view as fields, and filters them by what it shows', async () => {
    const logs = ['voted {"term":3}', 'voted {"term":4}'].map((text) => ({ node: 'n1', timeNs: 1e9, text }));
    const page = await open('fields', '', { logs });
    await page.goto(`${page.url()}#timeline?from=0&until=2&text=term%3D4`);
    await page.click('summary:has-text("Log lines in view")');
    await expect.poll(() => page.locator('#timeline-logs bdi').allTextContents()).toEqual(['voted term=4 ']);
  });

  it('executes no text that came from a system', async () => {
    const page = await open('hostile', POISON);
    await page.click('#timeline > summary');
    await page.click('summary:has-text("Log lines in view")');
    await page.click('summary:has-text("Operations in view")');
    await page.locator('#timeline-ops li').first().waitFor();
    expect(await page.locator('img').count()).toBe(0);
    expect(errors).toEqual([]);
  });
});
