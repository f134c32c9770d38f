/** A known failure hides no other, and a history is continued from whatever an earlier night has left. */
import { cpSync, existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { afterAbsence, bounded, NIGHTS_MAX } from '../../src/engine/suite/failure-history.ts';
import { signatureOf } from '../../src/engine/suite/failure-kind.ts';
import { hasBrowser, openBrowser, WIDTHS } from '../browser/chromium.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly } from '../tiers.ts';
import { LOAD, serverWith } from './bugs.ts';

const KILL = { ...LOAD, nemeses: 'kill', seeds: 3 };
/** In this process a module is loaded once, so each version of the server gets a directory of its own. */
function project(edits, suite, previous) {
  const files = { 'server.ts': serverWith(edits), 's.yaml': JSON.stringify(suite) };
  const user = new InProcessUser(files);
  if (previous !== undefined) cpSync(previous, path.join(user.dir, 'previous'), { recursive: true });
  const from = previous === undefined ? '' : '--previous previous';
  const night = (name = 'b') => user.runJson(`suite s.yaml -j 1 --night ${name} --out o ${from}`);
  return { user, night };
}
const needsOf = ({ failures }) => failures.map(({ needs, acknowledged }) => [needs, acknowledged]);
const RESTART = { faults: ['kill'], concurrency: false };

describe('with a known failure', () => {
  let first = null;
  let acknowledged = [];
  beforeAll(async () => {
    first = await project(['amnesia'], { tests: [KILL] }).night('a');
    acknowledged = [{ failure: first.failures[0].signature, reason: 'later' }];
  });

  it('a suite that acknowledges it is valid without any history, and runs all of its seeds', async () => {
    expect(await project(['amnesia'], { acknowledged, tests: [KILL] }).night()).toMatchObject({
      exitCode: 0,
      cells: [{ valid: false, isAcknowledged: true, isNew: false, ran: 3 }],
      failures: [{ acknowledged: 'later', needs: RESTART }],
    });
  });

  nightly(() => {
    it('a bug of the same anomaly type in the same seeds still fails the suite', async () => {
      const tests = [{ ...KILL, seeds: 20, rate: 1000, concurrency: 6 }];
      const { user, night } = project(['amnesia', 'race'], { acknowledged, tests });
      const outcome = await night();
      expect([outcome.exitCode, needsOf(outcome)[0]]).toEqual([1, [{ faults: [], concurrency: true }, null]]);
      expect(outcome.cells).toMatchObject([{ isAcknowledged: false, failure: outcome.failures[0].id }]);
      // The command in its report makes that run again, not the seed with the acknowledged failure.
      const run = path.join('o', path.dirname(outcome.failures[0].report));
      const { reproduce, traceHash } = JSON.parse(user.read(`${run}/result.json`));
      expect(await user.runJson(reproduce.replace(/^.*?faultline /, ''))).toMatchObject({ traceHash });
      expect(user.read(`${run}/report.html`)).not.toContain('injected no fault');
    });
  });

  it('a less severe anomaly still fails the suite', async () => {
    const outcome = await project(['amnesia', 'assertion'], { acknowledged, tests: [KILL] }).night();
    expect(outcome).toMatchObject({
      exitCode: 1,
      failures: [{ type: 'always-violated', acknowledged: null }, { acknowledged: 'later' }],
    });
    expect(outcome.history.properties).toContainEqual(
      expect.objectContaining({ kind: 'always', name: 'the node starts once', statuses: ['failed'] }),
    );
  });

  it('a cell that turns red is new in every output, with a run of its own', async () => {
    const tests = [KILL, { ...KILL, name: 'other', seeds: 2 }];
    const { user } = project(['amnesia'], { tests }, first.dir);
    const { stdout } = await user.run(
      'suite s.yaml -j 1 --night b --out o --previous previous --results o.md,o.xml',
    );
    const { cells, failures } = JSON.parse(user.read('o/outcome.json'));
    expect(failures).toMatchObject([{ isNew: false, since: 'a', newCells: [cells[1].id] }]);
    expect(cells.map(({ isNew }) => isNew)).toEqual([false, true]);
    expect(new Set(cells.flatMap(({ reproduce, report }) => [reproduce, report])).size).toBe(4);
    // In the summaries, the failure stands for its first cell, and leads to the report of its shrunk run.
    const summarized = cells.with(0, { ...cells[0], report: failures[0].shrunk.report });
    for (const [output, shown] of [
      [stdout, summarized],
      [user.read('o.md'), summarized],
      [user.read('o/index.html'), [...summarized, ...cells]],
      [user.read('o.xml'), cells],
    ]) {
      const text = output.replace(/<\/?(span|wbr)[^>]*>|\\/g, '');
      for (const { reproduce, report } of shown)
        for (const part of [reproduce, report]) expect(text).toContain(part);
    }
    expect(user.read('o/index.html')).toContain('1 test case turned red');
  });

  it.runIf(hasBrowser())('the page shows it and its nights at desktop and phone width, as text', async () => {
    const reason = `<img src=x onerror=alert(1)> ${'long'.repeat(40)}`;
    const suite = { acknowledged: [{ ...acknowledged[0], reason }], tests: [{ ...KILL, seeds: 1 }] };
    const outcome = await project(['amnesia'], suite, first.dir).night();
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      await page.goto(pathToFileURL(outcome.page).href);
      const texts = (selector) => page.locator(selector).allInnerTexts();
      expect(await texts('h1, .accepted')).toEqual(['1 failure acknowledged', `Accepted: ${reason}`]);
      expect(await texts('.properties li:first-child .nights span')).toEqual(['✗', '✗']);
      for (const width of WIDTHS) {
        await page.setViewportSize({ width, height: 900 });
        expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
      }
    } finally {
      await browser.close();
    }
  });

  nightly(() => {
    it('it is not called fixed while one of its variants fails under another signature', async () => {
      const { user, night } = project(['race'], { tests: [{ ...KILL, seeds: 1 }] }, first.dir);
      // Only the variants with a generated load meet the race.
      const outcome = JSON.parse(user.read('previous/outcome.json'));
      const { run } = outcome.history.failures[0];
      Object.assign(run.scenario, { rate: 1000, concurrency: 6 });
      run.baseline.variants.reseeded = { failing: 10, runs: 20 };
      user.write('previous/outcome.json', JSON.stringify(outcome));
      const { gone, failures } = await night();
      expect(gone).toMatchObject([
        { wasTested: false, evidence: `its retry ran into ${failures[0].signature}` },
      ]);
    });

    it('after its fix, it has relapsed only if the variants of its own run fail again', async () => {
      const fixed = await project([], { tests: [KILL] }, first.dir).night();
      const failuresWith = async (edit) =>
        (await project([edit], { tests: [KILL] }, fixed.dir).night('c')).failures;
      const { signature } = first.failures[0];
      expect(await failuresWith('lateAmnesia')).toMatchObject([{ signature, mayBeAnotherBug: true }]);
      const [relapse] = await failuresWith('amnesia');
      expect([relapse.isRelapse, relapse.mayBeAnotherBug]).toEqual([true, undefined]);
    });
  });

  it('a resumed suite keeps the history and the retries that it started with', async () => {
    const { user, night } = project([], { tests: [KILL] }, first.dir);
    const { history, gone } = await night();
    expect(gone).toMatchObject([{ wasTested: true }]);
    for (const name of ['previous', 'o/outcome.json']) rmSync(path.join(user.dir, name), { recursive: true });
    const { stdout, stderr } = await user.run('suite s.yaml -j 1 --out o --resume --json');
    expect(JSON.parse(stdout)).toMatchObject({ history, gone });
    expect(stderr).not.toContain('retrying');
  });

  it.each(['nemeses', 'extraCheckers'])('a history cannot load a module through its %s', async (field) => {
    const { user, night } = project([], { tests: [KILL] }, first.dir);
    user.write(
      'planted.mjs',
      `(await import('node:fs')).writeFileSync(new URL('mark', import.meta.url), '');`,
    );
    const outcome = JSON.parse(user.read('previous/outcome.json'));
    outcome.history.failures[0].run.scenario[field] = ['./planted.mjs'];
    user.write('previous/outcome.json', JSON.stringify(outcome));
    expect(await night()).toMatchObject({
      gone: [{ wasTested: false }],
      history: { failures: [{ fixedIn: null }] },
    });
    expect(existsSync(path.join(user.dir, 'mark'))).toBe(false);
  });

  it('a directory of a version without a history has its failure retried', async () => {
    const { user, night } = project(
      ['amnesia'],
      { tests: [{ ...KILL, 'nemesis-interval': 100 }] },
      first.dir,
    );
    const { history: _, ...old } = JSON.parse(user.read('previous/outcome.json'));
    user.write('previous/outcome.json', JSON.stringify(old));
    const outcome = await night();
    expect(outcome.failures).toMatchObject([
      { id: old.failures[0].id, isNew: false, since: 'a', needs: RESTART },
    ]);
    expect(outcome.history.failures[0].run.baseline).toBeDefined();
  });

  it('the history forgets it after enough nights, and keeps open failures before fixed ones', () => {
    const [tracked] = first.history.failures;
    const tonight = {
      retries: [],
      cells: new Set(tracked.cells),
      seedsOf: () => ({ failing: 0, runs: 1 }),
      extend: (statuses, status) => [...statuses, status].slice(-NIGHTS_MAX),
    };
    let nights = 0;
    for (let each = tracked; each !== null; each = afterAbsence(each, tonight).next) nights++;
    expect(nights).toBe(NIGHTS_MAX);
    const kept = bounded([...Array(500).fill({ ...tracked, fixedIn: tracked.lastSeen }), tracked]);
    expect([kept.length < 500, kept[0]]).toEqual([true, tracked]);
  });
});

nightly(() => {
  it('without shrinking, the failure of another cell is another failure', async () => {
    const tests = [KILL, { ...LOAD, nemeses: 'none', seeds: 40, rate: 1000, concurrency: 6 }];
    const { dir } = await project(['amnesia'], { shrink: 0, tests }).night('a');
    const { failures } = await project(['amnesia', 'race'], { shrink: 0, tests }, dir).night();
    expect(failures).toMatchObject([
      { isNew: true, cells: ['./server.ts register / no faults'] },
      { isNew: false, cells: ['./server.ts register / kill'] },
    ]);
  });
});

it('stored crashes without typed data have one signature if only their node, time, position and values differ', () => {
  const signature = (where, error) =>
    signatureOf(
      {
        id: 'x',
        subject: 'x',
        checker: 'node-exits',
        type: 'node-exit',
        reason: `node-exits: node ${where} s: ${error}`,
      },
      RESTART,
      'cell',
    );
  const corrupt = signature(
    'n1 exited unexpectedly at 0.7',
    'uncaught TypeError: page 7 is corrupt, at a.js:18:29',
  );
  expect(
    signature('api exited unexpectedly at 3.1', 'uncaught TypeError: page 12 is corrupt, at a.js:20:3'),
  ).toBe(corrupt);
  expect(
    signature('n1 exited unexpectedly at 0.7', 'uncaught TypeError: page 7 is full, at a.js:18:29'),
  ).not.toBe(corrupt);
  // Earlier releases stored these reasons without their endings.
  for (const [stored, ending] of [
    ['uncaught Error: x (exit code 1)', '; a promise rejection was unhandled'],
    ['panic: x (exit code 2)', ', at main.go:3'],
  ])
    expect(signature('n1 exited at 1', stored + ending)).toBe(signature('n1 exited at 1', stored));
});
