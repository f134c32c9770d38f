/**
 * The cost of a run's report. It is rendered in a separate process to measure its memory, then opened in
 * Chromium, where the time axis is dragged to measure frame times.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import html from '../../reports/html/index.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import { History, type ReportInput } from '../../src/index.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';
import { peakMb } from './shared/process-memory.ts';

const SIZES = [10_000, 100_000, 1_000_000, 10_000_000];
/** Longer runs are this one again and again, as the objects of which it is made would not fit. */
const MADE_AT_ONCE = 1_000_000;
const OPS_PER_S = 1000;
const BROWSER = process.env.CHROMIUM ?? '/usr/bin/chromium';
const FRAMES = 60;
const MB = 1e6;

const bench: Bench = {
  about:
    'The HTML report: CPU time and peak memory of rendering, size of the file, CPU time until the page can be ' +
    'used, and of a frame while the time axis is brushed (16 ms are 60 frames a second).',
  async measure() {
    const directory = mkdtempSync(path.join(tmpdir(), 'faultline-report-'));
    try {
      const rows: Row[] = [];
      for (const opCount of SIZES) rows.push(await rowFor(opCount, path.join(directory, `${opCount}.html`)));
      return rows;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};
export default bench;

async function rowFor(opCount: number, file: string): Promise<Row> {
  const self = fileURLToPath(import.meta.url);
  const child = spawnSync(process.execPath, [self, String(opCount), file], { encoding: 'utf8' });
  if (child.status !== 0) throw new Error(child.stderr);
  const rendering = JSON.parse(child.stdout) as Record<string, number>;
  const figures = { ...rendering, fileMB: statSync(file).size / MB, ...(await browsed(file)) };
  return { what: `${opCount} operations`, figures };
}

async function browsed(file: string): Promise<Record<string, number>> {
  const browser = await chromium.launch({ executablePath: BROWSER, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage({ viewport: { width: 1400, height: 1000 } });
    await page.goto(pathToFileURL(file).href, { waitUntil: 'load' });
    const interactiveMs = await page.evaluate<number>(
      "performance.getEntriesByType('navigation')[0].domContentLoadedEventEnd",
    );
    return { interactiveMs, ...(await brushed(page)) };
  } finally {
    await browser.close();
  }
}

/** Runs in the page, and records the duration of each redraw. */
const STOPWATCH = `
  const { timeline } = window.faultline;
  const draw = timeline.draw;
  window.took = [];
  timeline.draw = () => {
    const begun = performance.now();
    draw();
    window.took.push(performance.now() - begun);
  };
`;

/** Time that each redraw takes while the pointer is dragged over the strip of the whole run. */
async function brushed(page: Page): Promise<Record<string, number>> {
  await page.evaluate(`(() => {${STOPWATCH}})()`);
  await page.evaluate('document.getElementById("timeline").open = true');
  const canvas = page.locator('#timeline-canvas');
  await canvas.scrollIntoViewIfNeeded();
  const { x, y, width } = (await canvas.boundingBox())!;
  await page.mouse.move(x + 100, y + 20);
  await page.mouse.down();
  for (let i = 1; i <= FRAMES; i++) await page.mouse.move(x + 100 + (i * (width - 110)) / FRAMES, y + 20);
  await page.mouse.up();
  const took = await page.evaluate<number[]>('window.took');
  return { frameMs: median(took), slowestFrameMs: Math.max(...took) };
}

/** Renders one report, in a separate process. */
async function render(opCount: number, file: string): Promise<void> {
  const once = Math.min(opCount, MADE_AT_ONCE);
  const part = sampleRun({ valid: false, opCount: once, seconds: once / OPS_PER_S, concurrency: 20 });
  const run = opCount === once ? part : repeated(part, opCount / once);
  const beforeMs = cpuMs();
  const historyMB = process.memoryUsage().rss / MB;
  writeFileSync(file, await html.render(run));
  const renderMs = cpuMs() - beforeMs;
  const peakMB = peakMb();
  console.log(JSON.stringify({ renderMs, historyMB, peakMB }));
}

/** Concatenates copies of the run with its faults; only the first contains the anomaly. */
function repeated({ result, history, logs }: ReportInput, times: number): ReportInput {
  const lengthNs = history.timeNsAt(history.length - 1) + 1;
  const all = new History();
  for (let turn = 0; turn < times; turn++) {
    for (const op of history) all.append({ ...op, timeNs: op.timeNs + turn * lengthNs });
  }
  const faults = Array.from({ length: times }, (_, turn) => (turn * lengthNs) / 1e6).flatMap((laterMs) =>
    result.faults.map((fault) => ({
      ...fault,
      atMs: fault.atMs + laterMs,
      untilMs: fault.untilMs === null ? null : fault.untilMs + laterMs,
    })),
  );
  const { ok, fail, info } = result.counts;
  const counts = { ok: ok * times, fail: fail * times, info: info * times };
  return { result: { ...result, counts, faults, durationMs: (times * lengthNs) / 1e6 }, history: all, logs };
}

const [, script, opCount, file] = process.argv;
if (script === fileURLToPath(import.meta.url)) await render(Number(opCount), file!);
