/** The page as a browser parses it, for runs of every verdict, including hostile and large ones. */
import { createHash } from 'node:crypto';
import { D3Node, type Element } from 'd3-node';
import { beforeAll, describe, expect, it } from 'vitest';
import { History, type ReportInput } from '../../src/index.ts';
import { EXHAUSTIVE, scaled } from '../../test/tiers.ts';
import { type SampleOptions, sampleRun } from '../testing/sample-run.ts';
import html from './index.ts';
import type { Timeline } from './views/timeline.ts';

interface Page {
  readonly text: string;
  readonly run: ReportInput;
  readonly data: Timeline;
  all(selector: string): Element[];
  textOf(selector: string): string;
}

async function pageFor(options: SampleOptions): Promise<Page> {
  return openPage(sampleRun({ opCount: scaled(300, 2000), ...options }));
}

async function openPage(run: ReportInput): Promise<Page> {
  const text = await html.render(run);
  // jsdom cannot parse modern CSS, and prints each style sheet that it rejects.
  const { document } = new D3Node({ container: text.replace(/<style>.*?<\/style>/gs, '') });
  const textOf = (selector: string) => document.querySelector(selector)?.textContent.trim() ?? '';
  const all = (selector: string) => [...document.querySelectorAll(selector)];
  return { text, run, data: JSON.parse(textOf('#timeline-data')), all, textOf };
}

const VOID = new Set(['meta', 'wbr', 'br', 'img', 'input', 'link', 'hr']);

/** The first position at which tags do not nest, or null. Browsers repair such errors silently. */
function misnested(text: string): string | null {
  const open: string[] = [];
  const markup = text.replaceAll(/<(script|style)\b([^>]*)>[\s\S]*?<\/\1>/g, '');
  for (const [tag, end, name, empty] of markup.matchAll(/<(\/?)([a-zA-Z][a-zA-Z0-9]*)\b[^>]*?(\/?)>/g)) {
    if (end === '/') {
      const last = open.pop();
      if (last !== name) return `${tag} ends ${last}`;
    } else if (empty !== '/' && !VOID.has(name!)) open.push(name!);
  }
  return open.length === 0 ? null : `${open.join(', ')} never end`;
}

describe('the page of an invalid run', () => {
  let page: Page;
  beforeAll(async () => {
    page = await pageFor({ valid: false, opCount: 2000 });
  });

  it('opens with the verdict, as text and colour', () => {
    expect(page.textOf('.badge')).toContain('INVALID');
    expect(page.all('.hero.invalid')).toHaveLength(1);
    expect(page.textOf('.sentence')).toBe(page.run.result.results[0]!.anomalies[0]!.message);
    expect(page.textOf('#reproduce')).toBe(page.run.result.reproduce);
  });

  it('shows the witness: its operations in order, the argument and the active faults', () => {
    const { history, result } = page.run;
    const anomaly = result.results[0]!.anomalies[0]!;
    const rows = page.all('.lead .ops tbody tr');
    expect(rows.map((row) => Number(row.getAttribute('data-op')))).toEqual(anomaly.ops);
    const stale = history.valueAt(history.pairOf(anomaly.ops[2]!));
    expect(rows.map((row) => row.querySelector('code')?.textContent)).toEqual([
      `write ${stale}`,
      `write ${history.valueAt(anomaly.ops[1]!)}`,
      `read → ${stale}`,
    ]);
    expect(page.all('.lead .steps li').map((step) => step.textContent)).toEqual(anomaly.steps);
    expect(page.textOf('.lead')).toContain('partition of n2 from 11.000 s');
    const bars = rows.map((row) => row.querySelector('rect')!);
    const [first, second, third] = bars.map((bar) => Number.parseFloat(bar.getAttribute('x')!));
    expect(first! < second! && second! < third!).toBe(true);
  });

  it("names a check by its label, and does not list the witness's anomaly as a further one", async () => {
    const run = sampleRun({ valid: false, opCount: 300 });
    const results = run.result.results.map((check) => ({ ...check, label: 'weaker' }));
    const text = await html.render({ ...run, result: { ...run.result, results } });
    expect(text).toContain('found by weaker');
    expect(text).not.toContain('found by the weaker check');
  });

  it('suggests the next command for a stored run, and collapses everything but the anomaly', async () => {
    const text = await html.render({ ...sampleRun({ valid: false, opCount: 300 }), dir: 'runs/my run' });
    expect(text.replaceAll(/<[^>]*>/g, '')).toContain(
      'npx --no-install faultline explain &#x27;runs/my run&#x27;',
    );
    expect(text).toMatch(/<details class="card section" id="timeline">/);
    expect(text).not.toMatch(/<details class="card section"[^>]* open/);
  });

  it('opens the timeline around the witness, with its operations marked', () => {
    const { data, run } = page;
    const anomaly = run.result.results[0]!.anomalies[0]!;
    const [first] = data.anomalies;
    expect(first!.marks).toEqual(anomaly.ops);
    const [from, until] = first!.view;
    const timesUs = anomaly.ops
      .flatMap((i) => [i, run.history.pairOf(i)])
      .map((i) => run.history.timeNsAt(i) / 1e3);
    expect(from).toBeLessThan(Math.min(...timesUs));
    expect(until).toBeGreaterThan(Math.max(...timesUs));
    expect(until - from).toBeLessThan(data.endUs / 4);
  });

  it('draws every operation and every fault', () => {
    const { data, run, all } = page;
    const { ok, fail, info } = run.result.counts;
    expect([data.shown, data.total]).toEqual([ok + fail + info, ok + fail + info]);
    expect(data.bands.map((band) => band.label)).toEqual([
      'partition n1, n4',
      'kill n3',
      'partition n2',
      'kill n5',
    ]);
    const charts = all('.chart');
    expect(charts).toHaveLength(4);
    for (const chart of charts) {
      const titles = [...chart.querySelectorAll('.band title')].map((title) => title.textContent);
      expect(titles).toEqual(data.bands.map((band) => band.title));
    }
    expect(all('#faults tbody tr')).toHaveLength(4);
    expect(page.textOf('#faults')).toContain('start-partition: shape leader');
  });

  it('unpacks to exactly the operations of the history', () => {
    const { ops, texts } = page.data;
    const { history } = page.run;
    let startUs = 0;
    ops.index.forEach((index, i) => {
      startUs += ops.start[i]!;
      expect(startUs).toBe(Math.round(history.timeNsAt(index) / 1e3));
      expect(texts[ops.f[i]!]).toBe(history.fAt(index));
      expect(ops.process[i]).toBe(history.processAt(index));
      expect(['ok', 'fail', 'info'][ops.outcome[i]!]).toBe(history.outcomeOf(index));
    });
  });

  it('has a strip with the faults, the rate and the anomaly, outside the collapsed sections', () => {
    const titles = (selector: string) => page.all(`#strip ${selector} title`).map((each) => each.textContent);
    expect(page.all('details #strip')).toEqual([]);
    expect(page.textOf('#strip b')).toBe('The run at a glance.');
    expect(titles('[data-lane=faults]')).toEqual(page.data.bands.map(({ title }) => title));
    expect(titles('.pin')).toEqual([expect.stringContaining(page.data.anomalies[0]!.headline)]);
    expect(page.all('#strip path.ok')).toHaveLength(1);
  });

  it('has the logs of every node, those around the witness first', () => {
    expect(page.all('#logs details')).toHaveLength(5);
    expect(
      page
        .all('#logs h3')
        .map((title) => title.textContent)
        .slice(0, 2),
    ).toEqual(['around the witness', 'the last 200 lines']);
  });

  it('is well-formed and self-contained, and runs only its own script', () => {
    expect(misnested(page.text)).toBeNull();
    const links = page.all('[src], [href]').map((element) => element.getAttribute('href'));
    expect(links.filter((link) => link === null || !link.startsWith('#'))).toEqual([]);
    for (const link of links) expect(page.all(link!)).toHaveLength(1);
    expect(page.all('[style]')).toEqual([]);
    const policy = page.all('meta[http-equiv]')[0]!.getAttribute('content')!;
    const hash = (text: string) => createHash('sha256').update(text).digest('base64');
    const own = [...page.all('style'), ...page.all('script:not([type])')];
    expect(own.length).toBeGreaterThan(4);
    for (const element of own) expect(policy).toContain(hash(element.textContent));
    expect(policy).not.toContain('unsafe');
  });
});

describe('the page of other runs', () => {
  it('says that a valid run is valid, what was checked, and under which faults', async () => {
    const page = await pageFor({ valid: true, opCount: 1000 });
    expect(page.textOf('.badge')).toContain('Valid');
    expect(page.textOf('h1')).toMatch(/^All checks pass: 1,005 operations under 4 faults/);
    expect(page.all('.lead .checks li')).toHaveLength(3);
    expect(page.all('.witness')).toHaveLength(0);
    expect(page.data.anomalies).toEqual([]);
    expect([page.all('#strip').length, page.all('#strip .pin').length]).toEqual([1, 0]);
    expect(misnested(page.text)).toBeNull();
  });

  it('says why an unknown run is unknown', async () => {
    const page = await pageFor({ valid: 'unknown' });
    expect(page.textOf('.badge')).toContain('Unknown');
    expect(page.textOf('h1')).toBe('Linearizable ran out of steps: the histories of 2 keys are undecided.');
    expect(page.all('.hero.unknown')).toHaveLength(1);
  });

  it('renders a run in which nothing happened', async () => {
    const { result } = sampleRun({ valid: 'unknown' });
    const run = { result: { ...result, faults: [], results: [] }, history: new History(), logs: [] };
    const page = await openPage(run);
    expect(misnested(page.text)).toBeNull();
    expect(page.textOf('#timeline')).toContain('No client invoked anything');
    expect(page.textOf('#faults')).toContain('No fault was injected');
    expect(page.textOf('#logs')).toContain('The nodes logged nothing');
    expect(page.all('canvas')).toHaveLength(0);
  });

  it('marks a fault that never took effect, or was never healed', async () => {
    const run = sampleRun({ valid: true, opCount: 300 });
    const [first, ...rest] = run.result.faults;
    const faults = [{ ...first!, effectCount: 0, untilMs: null }, ...rest];
    const page = await openPage({ ...run, result: { ...run.result, faults } });
    const warnings = page.all('#faults tr:first-child .warning').map((warning) => warning.textContent);
    expect(warnings).toEqual(['active at the end', 'none']);
    expect(page.data.bands[0]!.until).toBe(page.data.endUs);
  });

  it('shows the output that a step quotes to its end', async () => {
    const run = sampleRun({ valid: true, opCount: 20 });
    const step = `Its output ended with:\n${'a line about its progress\n'.repeat(39)}Error: lost`;
    const anomalies = [{ type: 'command-failed', message: 'it failed', ops: [], steps: [step] }];
    const results = [{ checker: 'test-commands', valid: false, summary: '', anomalies }];
    const page = await openPage({ ...run, result: { ...run.result, valid: false, results } });
    expect(page.all('ol.steps li').map((item) => item.textContent)).toContain(step);
  });

  it('handles a witness whose operations are missing, pending or numerous', async () => {
    const run = sampleRun({ valid: false });
    const [check, ...rest] = run.result.results;
    const open = [...run.history].filter((op) => op.type === 'info' && op.process !== 'nemesis');
    const ops = [-1, 1e9, ...open.map((op) => op.index), ...Array.from({ length: 100 }, (_, i) => i * 3)];
    const anomalies = [{ type: 'odd', message: 'Odd.', ops }];
    const page = await openPage({
      ...run,
      result: { ...run.result, results: [{ ...check!, anomalies }, ...rest] },
    });
    expect(page.all('.lead .ops tbody tr')).toHaveLength(30);
    expect(page.textOf('.lead')).toMatch(/omits 83 of these operations/);
    expect(misnested(page.text)).toBeNull();
  });
});

describe('untrusted values', () => {
  const POISON = `</script><script>alert(1)</script><img src=x onerror="alert(2)">'{{title}}`;

  it('stay text, wherever they come from', async () => {
    const page = await pageFor({ valid: false, poison: POISON });
    const harmless = await pageFor({ valid: false, poison: 'harmless' });
    expect(page.all('script')).toHaveLength(harmless.all('script').length);
    expect(page.all('img')).toEqual([]);
    const attributes = page.all('*').flatMap((element) => [...element.attributes]);
    expect(attributes.filter(({ name }) => name.startsWith('on'))).toEqual([]);
    expect(misnested(page.text)).toBeNull();
    expect(page.textOf('.sentence')).toContain(POISON);
    expect(page.textOf('#reproduce')).toContain(POISON);
    expect(page.textOf('#logs pre')).toContain(POISON);
    expect(page.textOf('.lead code')).toContain('<img src=x');
    expect(page.data.texts.some((text) => text.includes('</script>'))).toBe(true);
  });

  it('stay text in the fields of a log line, and in the strip', async () => {
    const texts = [`became-leader ${JSON.stringify({ [POISON.slice(0, 40)]: POISON })}`, POISON, '<img> {}'];
    const logs = texts.map((text) => ({ node: POISON, timeNs: 1e9, text }));
    const page = await openPage({ ...sampleRun({ valid: true, opCount: 20 }), logs });
    expect(page.all('img')).toEqual([]);
    expect(misnested(page.text)).toBeNull();
    expect(page.all('#logs pre b').map(({ textContent }) => textContent)).toEqual(['became-leader', '<img>']);
    expect(page.textOf('#logs pre i')).toBe(`${POISON.slice(0, 40)}=`);
    expect(page.textOf('#logs pre').split('\n')[1]).toBe(`    1.000000 s  ${POISON}`);
    expect(page.textOf('[data-lane=leaders] title')).toContain(POISON);
  });

  it('stay text in the cause too', async () => {
    const row = (kind: 'operation' | 'said') => ({ kind, atMs: 1, lanes: [POISON], text: POISON });
    const rows = [row('operation'), row('said')];
    const cause = {
      summary: POISON,
      findings: [POISON, 'x'.repeat(5000)],
      curve: [{ atMs: 1, failing: 1, futures: 30 }],
      story: { lanes: [POISON], leftOut: 0, rows },
      twin: { partsMs: 1, sentences: [POISON], rows },
    };
    const page = await openPage({ ...sampleRun({ valid: false, opCount: 300 }), cause });
    expect(page.all('#cause')).toHaveLength(1);
    expect(page.all('img')).toEqual([]);
    expect(misnested(page.text)).toBeNull();
    expect(page.textOf('#cause .story .words')).toContain(POISON);
    expect(page.textOf('#cause').length).toBeLessThan(5000);
  });

  it('cannot reorder surrounding text, and are truncated when long', async () => {
    const long = 'x'.repeat(5000);
    const page = await pageFor({ valid: false, opCount: 300, poison: `\u202eevil\u0000\u0007 שלום ${long}` });
    for (const sign of ['\u202e', '\u0000', '\u0007']) expect(page.text).not.toContain(sign);
    expect(page.textOf('.lead')).toContain('\ufffdevil');
    expect(page.textOf('.lead').length).toBeLessThan(10_000);
    expect(page.data.texts.every((text) => text.length < 500)).toBe(true);
  });
});

if (EXHAUSTIVE) {
  describe('the page of a large run', () => {
    it('stays small, says that it samples, and keeps the witness', async () => {
      const page = await pageFor({ valid: false, opCount: 110_000, seconds: 60 });
      expect(page.text.length).toBeLessThan(7_000_000);
      const { data, run } = page;
      expect(data.shown).toBeLessThanOrEqual(100_000);
      expect(data.shown).toBeGreaterThan(99_000);
      expect(data.total).toBeGreaterThan(110_000);
      expect(page.textOf('#timeline')).toContain('Sampled: 100,000 of 110,');
      const shown = new Set(data.ops.index);
      for (const mark of data.anomalies[0]!.marks) expect(shown.has(mark)).toBe(true);
      const crashed = [...run.history].filter((op) => op.type === 'info' && op.process !== 'nemesis');
      for (const op of crashed) expect(shown.has(run.history.pairOf(op.index))).toBe(true);
      const dots = page.all('.dots').map((path) => path.getAttribute('d')!.split('M').length - 1);
      expect(Math.max(...dots)).toBeLessThanOrEqual(4000);
    });
  });
}

describe('the first screen', () => {
  const original = { ...sampleRun({ valid: false, opCount: 1000 }), conclusion: ['From the history.'] };
  const smaller = sampleRun({ valid: false, opCount: 500, seconds: 8 });
  const anomalyOf = ({ result }) => result.results.flatMap(({ anomalies }) => anomalies)[0];
  const opsOf = (page) => page.all('.lead tr[data-op]').map((row) => Number(row.getAttribute('data-op')));
  const story = { lanes: [], leftOut: 0, rows: [] };
  const cause = { summary: 'Shrunk.', findings: ['23/30 reruns fail.'], curve: [], story };

  it('after explain, has the conclusion and the witness of the same run, and no statistics', async () => {
    const page = await openPage({
      ...original,
      cause: { ...cause, conclusion: ['n2 was <b>cut</b> off.'], anomaly: anomalyOf(smaller).message },
      explained: { ...smaller, ...smaller.result },
    });
    expect(page.textOf('.hero .symptom')).toBe('n2 was <b>cut</b> off.');
    expect(opsOf(page)).toEqual(anomalyOf(smaller).ops);
    expect(opsOf(page)).not.toEqual(anomalyOf(original).ops);
    expect(page.textOf('details:not([open]) .findings')).toBe('23/30 reruns fail.');
    expect(misnested(page.text)).toBeNull();
  });

  it.each([
    ['abc', 'The shrunk run'],
    [null, 'A failing rerun'],
  ])('with the trace hash %s, calls the explained run "%s"', async (traceHash, heading) => {
    const page = await openPage({
      ...smaller,
      result: { ...smaller.result, traceHash },
      cause: { ...cause, conclusion: ['n2 was cut off.'] },
      explained: { ...smaller, ...smaller.result },
    });
    expect(page.textOf('.side .next h2')).toBe(heading);
    expect(page.textOf('.side')).not.toContain('smaller');
    expect(page.textOf('#strip b')).toBe('The original run at a glance.');
  });

  it('says what the clients saw, and how that differs from what was expected, before the rest', async () => {
    const value = (given) => ({ kind: 'value', value: given });
    const mismatch = { subject: 'the <i>read</i>', expected: value([1, '<u>']), observed: value([1, 3]) };
    const results = original.result.results.map((check) => ({
      ...check,
      anomalies: check.anomalies.map((each) => ({ ...each, mismatch })),
    }));
    const result = { ...original.result, results, faults: [] };
    const page = await openPage({ ...original, result, conclusion: ['n1 did it.', 'A client saw it.'] });
    expect(page.textOf('.hero .verdict')).toMatch(
      /needs no fault.*A client saw it.*<i>read<\/i>.*n1 did it/s,
    );
    expect([page.textOf('.hero .expected b'), page.textOf('.hero .observed b')]).toEqual(['"<u>"', '3']);
  });

  it('says with how many nodes a shrunk run needs no fault', async () => {
    const conclusion = ['A client saw it.'];
    const explained = { ...smaller, ...smaller.result, faults: [], shrunkNodeCount: 1 };
    const page = await openPage({ ...original, cause: { ...cause, conclusion }, explained });
    expect(page.textOf('.hero h1 small')).toContain('with 1 node, needs no fault');
    const scenario = { ...original.result.scenario, nodes: 2, file: 'shrunk.json' };
    const result = { ...original.result, scenario, faults: [] };
    const replayed = await openPage({ ...original, result, conclusion });
    expect(replayed.textOf('.hero h1 small')).toContain('with 2 nodes, needs no fault');
  });

  it('with the explanation of an earlier release, describes its own run', async () => {
    const page = await openPage({ ...original, cause });
    expect(page.textOf('.hero .symptom')).toBe('From the history.');
    expect(opsOf(page)).toEqual(anomalyOf(original).ops);
  });
});
