/**
 * What every target in the catalog must declare. target-runs.test.ts runs the targets, and bugs.test.ts their
 * planted bugs.
 */

import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { Found } from '../../src/catalog.ts';
import { Catalog } from '../../src/catalog.ts';
import { describeSettings } from '../../src/core/setting.ts';
import { STATE_INVARIANTS } from '../../src/core/state-invariant.ts';
import type { Bug, Target } from '../../src/index.ts';

const BUGS_MIN = 6;
const SEEDS_MAX = 5000;
/** An incident must be a reference that can be looked up: a URL, an issue, a paper or a report. */
const REFERENCE = /https?:\/\/|#\d+|§|[Ss]ection|[Ff]igure|Jepsen|CVE-|[A-Z]+-\d+|\d{4}/;

const catalog = new Catalog();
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
    return [name, { ...found, bugs: await bugsOf(found) }] as const;
  }),
);

it('the catalog has targets', () => expect(targets.length).toBeGreaterThan(0));

describe.each(table)('target %s', (name, { plugin: target, bugs }) => {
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
});
