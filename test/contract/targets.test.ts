/** The target contract, applied to every target in the catalog. bugs.test.ts covers the planted bugs. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Found } from '../../src/catalog.ts';
import { describeSettings } from '../../src/core/setting.ts';
import { STATE_INVARIANTS } from '../../src/core/state-invariant.ts';
import type { Bug, Target } from '../../src/index.ts';
import { cases, EXHAUSTIVE, sample, scaled } from '../tiers.ts';
import * as compiled from './compiled.ts';
import { decoded, encoded, recordMessages } from './messages.ts';
import { possibleNemeses } from './possible-nemeses.ts';

const BUGS_MIN = 6;
const SEEDS_MAX = 5000;
/** An incident must be a reference that can be looked up: a URL, an issue, a paper or a report. */
const REFERENCE = /https?:\/\/|#\d+|§|[Ss]ection|[Ff]igure|Jepsen|CVE-|[A-Z]+-\d+|\d{4}/;

const catalog = new compiled.Catalog();
const targets = await Promise.all(catalog.names('target').map((name) => catalog.find('target', name)));
const workloads = new Set(catalog.names('workload'));
/** The run itself detects a node that exits and a violated state invariant, without a checker. */
const checkers = [...new Set(catalog.names('checker')), 'node-exits', STATE_INVARIANTS];

async function bugsOf(target: Found<Target>): Promise<Bug[]> {
  const names = catalog.bugNames(target);
  return Promise.all(names.map(async (name) => (await catalog.findBug(target, name)).plugin));
}

const table = await Promise.all(
  targets.map(async (found) => {
    const { name } = found.plugin;
    const nemeses = await possibleNemeses(name, catalog);
    return [name, { ...found, nemeses, bugs: await bugsOf(found) }] as const;
  }),
);

it('the catalog has targets', () => expect(targets.length).toBeGreaterThan(0));

describe.each(table)('target %s', (name, { plugin: target, nemeses, bugs }) => {
  it('has a description and a README', () => {
    expect(target.summary).toMatch(/\w+ \w+/);
    expect(target.nodeCount).toBeGreaterThanOrEqual(1);
    const readme = fileURLToPath(new URL(`../../targets/${name}/README.md`, import.meta.url));
    expect(existsSync(readme), readme).toBe(true);
    expect(readFileSync(readme, 'utf8'), 'the README links to its bugs').toContain(`catalog.md#${name})`);
  });

  it('supports only workloads that exist', () => {
    const served = Object.keys(target.clients);
    expect(served.length).toBeGreaterThan(0);
    for (const workload of served) expect(workloads).toContain(workload);
  });

  it('has settings with descriptions and allowed values', () => {
    for (const [setting, { doc, default: initial, sampled = [], choices, min = 0 }] of Object.entries(
      describeSettings(target.settings),
    )) {
      expect(setting).toMatch(/^[a-z][A-Za-z0-9]*$/);
      expect(doc, setting).toMatch(/\w+ \w+/);
      if (!Array.isArray(sampled))
        expect(Object.keys(target.clients)).toEqual(expect.arrayContaining(Object.keys(sampled)));
      for (const value of [initial, ...Object.values(sampled).flat()]) {
        expect(typeof value, setting).toBe(typeof initial);
        if (choices !== undefined) expect(choices, setting).toContain(value);
        if (typeof value === 'number') expect(value, setting).toBeGreaterThanOrEqual(min);
      }
    }
  });

  it(`has at least ${BUGS_MIN} bugs, each from a real incident`, () => {
    expect(bugs.length).toBeGreaterThanOrEqual(BUGS_MIN);
    for (const bug of bugs) {
      expect(bug.summary, bug.name).toMatch(/\w+ \w+ \w+/);
      expect(bug.incident, bug.name).toMatch(REFERENCE);
      expect(checkers, bug.name).toContain(bug.caughtBy);
      expect(Number.isInteger(bug.seeds) && bug.seeds > 0 && bug.seeds <= SEEDS_MAX, bug.name).toBe(true);
    }
  });

  describe('messages', () => {
    let samples: readonly Uint8Array[] = [];
    beforeAll(async () => {
      samples = await recordMessages(name, catalog);
    });

    it('round-trip through the codec', () => {
      expect(samples.length).toBeGreaterThan(100);
      const again = (bytes: Uint8Array) => encoded(target.protocol, decoded(target.protocol, bytes));
      expect(samples.find((bytes) => Buffer.compare(again(bytes), bytes) !== 0)).toBeUndefined();
    });

    it('that are random bytes are rejected as malformed, or decode to an encodable message', () => {
      fc.assert(
        fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => checkBytes(target, bytes)),
        { numRuns: cases(2000) },
      );
    });

    it('that were corrupted in transit are rejected as malformed, or decode to an encodable message', () => {
      const change = fc.record({
        at: fc.nat(),
        to: fc.nat(255),
        keep: fc.double({ min: 0, max: 1, noNaN: true }),
      });
      const changed = fc.tuple(fc.nat(), fc.array(change, { minLength: 1, maxLength: 3 }));
      fc.assert(
        fc.property(changed, ([sample, changes]) => {
          let bytes = samples[sample % samples.length]!.slice();
          for (const { at, to, keep } of changes) {
            if (bytes.length > 0) bytes[at % bytes.length] = to;
            if (keep < 0.2) bytes = bytes.slice(0, Math.floor(bytes.length * keep * 5));
          }
          checkBytes(target, bytes);
        }),
        { numRuns: cases(2000) },
      );
    });
  });

  // Each workload without faults and under all of them, and each nemesis alone under one workload in turn;
  // soaks cover the rest of the matrix. The sample has two runs per target, and single nemeses on raft.
  const workloadNames = Object.keys(target.clients);
  const alone = nemeses.map((nemesis, i) => ({
    workload: workloadNames[i % workloadNames.length]!,
    nemesis,
  }));
  it.each([
    ...sample(workloadNames, 1, 1).map((workload) => ({ workload, nemesis: 'none' })),
    ...sample(workloadNames, 1).map((workload) => ({ workload, nemesis: 'all' })),
    ...scaled(name === 'raft' ? alone : [], alone),
  ])('is correct under the workload $workload with the nemesis $nemesis', async ({ workload, nemesis }) => {
    const input = {
      target: name,
      workload,
      nemeses: [nemesis],
      nemesisIntervalS: 1,
      timeLimitS: nemesis === 'none' ? scaled(6, 15) : 15,
      // Full load only with all faults combined, because load determines the cost of a run.
      ...(nemesis === 'all' && EXHAUSTIVE ? {} : { rate: 50 }),
      seed: 1,
    };
    const { causes, counts } = await compiled.run({
      scenario: await compiled.resolveScenario(input, catalog),
      catalog,
    });
    // With all other faults a program may never reach a failpoint, so each gets a separate run.
    const excused = nemesis === 'all' ? (target.failpoints?.names ?? []) : [];
    expect(causes.filter((each) => each.code !== 'idle-nemesis' || !excused.includes(each.subject!))).toEqual(
      [],
    );
    expect(counts.ok).toBeGreaterThan(50);
  });
});

/** Untrusted bytes must be rejected as malformed, or decode to a message that can be encoded again. */
function checkBytes({ protocol }: Target, bytes: Uint8Array): void {
  let message: unknown;
  try {
    message = decoded(protocol, bytes);
  } catch (error) {
    expect(error).toBeInstanceOf(compiled.MalformedError);
    return;
  }
  expect(decoded(protocol, encoded(protocol, message))).toEqual(message);
}
