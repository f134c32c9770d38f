/**
 * Fourteen nights of a suite in a git repository. What each label should be follows from the bugs in the code
 * and from whether a seed has ever met them, so the test does not depend on the luck of a night.
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { execaSync } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { hasBrowser, keepPictures, openBrowser, WIDTHS } from '../browser/chromium.ts';
import { User } from '../cli/user.ts';
import { titled } from '../titled.ts';
import { LOAD, serverWith } from './bugs.ts';

const TIMEOUT_MS = 1_200_000;
const NEEDS = { race: { faults: [], concurrency: true }, amnesia: { faults: ['kill'], concurrency: false } };
const BUGS = Object.keys(NEEDS);
const MANY = 50;

/** Every night has a commit of its own, which changes at least a comment. */
const NIGHTS = [
  { edits: [] },
  { edits: ['race'] },
  { edits: ['race'] },
  { edits: ['race'], seeds: MANY },
  { edits: ['race', 'slowStart'] },
  { edits: ['race', 'slowStart', 'amnesia'] },
  { edits: ['race', 'slowStart', 'amnesia', 'extraSync'], shards: 2 },
  { edits: ['race', 'amnesia', 'extraSync'], acknowledges: true },
  { edits: ['amnesia', 'extraSync'] },
  { edits: ['extraSync'] },
  { edits: ['slowStart'] },
  { edits: ['slowStart', 'race'] },
  { edits: ['race'], seeds: 20 },
  { edits: [] },
];

const user = new User();
const git = (...args) =>
  execaSync(
    'git',
    ['-c', 'user.name=t', '-c', 'user.email=t@localhost', '-c', 'commit.gpgsign=false', ...args],
    {
      cwd: user.dir,
    },
  ).stdout;
const bugOf = ({ needs }) => BUGS.find((bug) => JSON.stringify(NEEDS[bug]) === JSON.stringify(needs));
const byBug = (failures) => Object.fromEntries(failures.map((each) => [bugOf(each), each]));
const nights = [];

async function runNight({ edits, seeds = 3, shards, acknowledges }, i) {
  const name = `n${i + 1}`;
  const known = acknowledges ? nights.at(-1).failures : [];
  const acknowledged = known.map(({ signature }) => ({ failure: signature, reason: '<b>planned</b>' }));
  const tests = [
    { ...LOAD, nemeses: 'none', seeds, rate: 300, concurrency: 6 },
    { ...LOAD, nemeses: 'kill', seeds: 3, concurrency: 2 },
  ];
  user.write('suite.yaml', JSON.stringify({ name: 'nightly', acknowledged, tests }));
  user.write('server.ts', `${serverWith(edits)}// ${name}\n`);
  git('add', 'server.ts', 'suite.yaml');
  git('commit', '--quiet', '-m', name);
  // As in CI: all that a night has of the earlier ones is the last outcome.
  const suite = `suite suite.yaml -j 1 --night ${name}${i === 0 ? '' : ' --previous previous'}`;
  const parts = Array.from({ length: shards ?? 0 }, (_, n) => `part${n + 1}`);
  for (const [n, part] of parts.entries())
    await user.run(`${suite} --shard ${n + 1}/${shards} --out ${part}`);
  const command = shards ? `merge ${parts.join(' ')}` : suite;
  const words = `${command} --out ${name} --results ${name}.md,${name}.xml`;
  const { exitCode, stdout, stderr } = await user.run(words);
  expect(exitCode, stderr).toBeLessThanOrEqual(2);
  for (const part of parts) rmSync(path.join(user.dir, part), { recursive: true });
  cpSync(path.join(user.dir, name, 'outcome.json'), path.join(user.dir, 'previous/outcome.json'));
  nights.push({ ...JSON.parse(user.read(name, 'outcome.json')), exitCode, stdout, edits, acknowledges });
}

beforeAll(async () => {
  git('init', '--quiet');
  for (const [i, night] of NIGHTS.entries()) await runNight(night, i);
}, TIMEOUT_MS);

const has = (bug, i) => nights[i].edits.includes(bug);
const isFound = (bug, i) => (byBug(nights[i].failures)[bug]?.cells.length ?? 0) > 0;
const firstFound = (bug) => nights.findIndex((_, i) => isFound(bug, i));

function truthOf(bug, i) {
  if (i < firstFound(bug)) return null;
  if (i === firstFound(bug)) return 'new';
  if (has(bug, i)) return has(bug, i - 1) ? 'open' : 'relapsed';
  return has(bug, i - 1) ? 'fixed' : null;
}

function labelsOf({ failures, gone, history }) {
  const tracked = (id) => history.failures.find((each) => each.id === id);
  return [
    ...failures.map((each) => [bugOf(each), each.isRelapse ? 'relapsed' : each.isNew ? 'new' : 'open']),
    ...gone.map(({ id, wasTested }) => [bugOf(tracked(id)), wasTested ? 'fixed' : 'undecided']),
  ].sort();
}

it('has the nights that mislead a suite without a history', () => {
  expect(firstFound('race')).toBeGreaterThan(1);
  expect(firstFound('race')).toBeLessThanOrEqual(3);
  expect(firstFound('amnesia')).toBe(5);
  expect(nights.some((_, i) => truthOf('race', i) === 'open' && !isFound('race', i))).toBe(true);
  expect(nights.some((_, i) => truthOf('race', i) === 'open' && isFound('race', i))).toBe(true);
  expect(new Set(nights.flatMap(({ failures }) => failures.map(({ type }) => type))).size).toBe(1);
});

describe.each(NIGHTS.map((_, i) => [i + 1, i]))('night %i', (_, i) => {
  it('labels each bug as the code has it', () => {
    const truth = BUGS.flatMap((bug) => (truthOf(bug, i) === null ? [] : [[bug, truthOf(bug, i)]])).sort();
    const { exitCode, acknowledges, stdout, night, gone, cells } = nights[i];
    expect(labelsOf(nights[i])).toEqual(truth);
    const isRed = !acknowledges && truth.some(([, label]) => label !== 'fixed');
    // Now and then, so short a seed ends before it proves anything.
    expect(exitCode).toBe(isRed ? 1 : cells.some(({ valid }) => valid === 'unknown') ? 2 : 0);
    for (const [label, inConsole, inSummary] of [
      ['new', /^✗ .* \(new\)$/m, '#### New failure'],
      ['relapsed', /\(relapsed\)/, '#### Relapse'],
      ['fixed', /✓ fixed: /, '#### Fixed'],
    ]) {
      const isTrue = truth.some(([, each]) => each === label);
      expect([inConsole.test(stdout), user.read(`${night}.md`).includes(inSummary)]).toEqual([
        isTrue,
        isTrue,
      ]);
    }
    for (const { evidence } of gone)
      expect(evidence).toMatch(
        /^0 of \d+ variants fail; \d+( of \d+)? did before \(.* pass too\)(; .* were not run)?$/,
      );
  });

  it('remembers when and how often', () => {
    const tracked = byBug(nights[i].history.failures);
    expect(Object.keys(tracked).sort()).toEqual(BUGS.filter((bug) => firstFound(bug) <= i).sort());
    for (const [bug, failure] of Object.entries(tracked)) {
      const past = nights.slice(0, i + 1).map((_, n) => n);
      const seen = past.filter((n) => n >= firstFound(bug) && has(bug, n));
      const fixedIn = has(bug, i) ? null : { night: nights[seen.at(-1) + 1].night };
      expect(failure).toMatchObject({
        firstSeen: { night: nights[seen[0]].night, git: nights[seen[0]].git },
        lastSeen: { night: nights[seen.at(-1)].night },
        fixedIn,
        relapses: past.filter((n) => truthOf(bug, n) === 'relapsed').length,
        nights: { failing: seen.filter((n) => isFound(bug, n)).length, runs: seen.length },
        statuses: past.map((n) => (n < firstFound(bug) ? null : has(bug, n) ? 'failed' : 'passed')),
      });
    }
    const { statuses } = nights[i].history.properties.find(({ name }) => name === 'linearizable');
    expect(statuses).toEqual(
      nights.slice(0, i + 1).map(({ failures }) => (failures.length > 0 ? 'failed' : 'passed')),
    );
  });

  it('names the last commit without each bug, and a run of each failure', () => {
    for (const [bug, { lastGreen, bisect, report }] of Object.entries(byBug(nights[i].failures))) {
      const { git: good } = nights.findLast((_, n) => n < i && !has(bug, n));
      expect([lastGreen, bisect]).toEqual([good, expect.stringContaining(` --good ${good}`)]);
      expect(existsSync(path.join(user.dir, nights[i].night, report))).toBe(true);
    }
  });
});

it('bisects the second bug to its commit, although the first is in all candidates', {
  timeout: TIMEOUT_MS,
}, async () => {
  const { bisect } = byBug(nights[5].failures).amnesia;
  const { firstBad } = await user.runJson(`${bisect.replace('npx --no-install faultline ', '')} -j 1`);
  expect(firstBad.commit).toBe(nights[5].git);
});

it('shows acknowledged failures as skipped tests', () => {
  expect(nights[7].failures.map(({ acknowledged }) => acknowledged)).toEqual(Array(2).fill('<b>planned</b>'));
  expect(user.read('n8.xml')).toContain('failures="0"');
  expect(user.read('n8.xml').match(/<skipped/g).length).toBeGreaterThanOrEqual(2);
});

const noBrowser = hasBrowser() ? undefined : 'it needs Chromium';

it.skipIf(noBrowser)(
  titled('has pages for triage, at desktop and phone width', noBrowser),
  { timeout: TIMEOUT_MS },
  async () => {
    const browser = await openBrowser();
    try {
      const page = await browser.newPage();
      const errors = [];
      page.on('pageerror', (error) => errors.push(error));
      const open = async (night) => {
        await page.goto(pathToFileURL(path.join(user.dir, night, 'index.html')).href);
        for (const width of WIDTHS) {
          await page.setViewportSize({ width, height: 900 });
          expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
        }
        await keepPictures(page, `suite-${night}`);
      };
      const texts = (selector) => page.locator(selector).allInnerTexts();

      await open('n6');
      expect((await texts('h1'))[0]).toMatch(/^1 new failure, .*1 failure seen before$/);
      const headings = [/^new /, /since \d{4}-\d\d-\d\d /, /^Properties/, /^Coverage/].map((each) =>
        expect.stringMatching(each),
      );
      expect(
        (await texts('h2')).filter((text) => text !== 'Test cases with an unknown verdict').slice(0, 4),
      ).toEqual(headings);
      expect((await texts('#bisect-1'))[0].trim()).toBe(
        nights[5].failures[0].bisect.replace(/[0-9a-f]{30}$/, ''),
      );
      await page.getByRole('link', { name: 'Report of the smallest run' }).first().click();
      expect(await page.locator('.hero.invalid').count()).toBe(1);

      await open('n8');
      expect(await texts('.accepted')).toEqual(Array(2).fill('Accepted: <b>planned</b>'));

      await open('n14');
      expect((await texts('h1'))[0]).toMatch(/^1 failure fixed/);
      const marks = page.locator('.properties li', { hasText: 'linearizable' }).locator('.nights span');
      expect(await marks.allInnerTexts()).toEqual(
        nights.map(({ failures }) => (failures.length > 0 ? '✗' : '✓')),
      );
      expect(errors).toEqual([]);
    } finally {
      await browser.close();
    }
  },
);
