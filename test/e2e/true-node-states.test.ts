/**
 * The "Nodes" line of a report is true under overlapping faults. The report infers it from the evidence of
 * faults and from role changes; the ground truth is the simulator's own record of starts and crashes, and the
 * heartbeats of the nodes.
 */

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { nodeStatesOf } from '../../reports/html/views/node-states.ts';
import { Catalog } from '../../src/catalog.ts';
import type { LogLine } from '../../src/index.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { nodeSpansOf } from '../../src/views/node-spans.ts';
import { scaled } from '../tiers.ts';

const target = fileURLToPath(new URL('../fixtures/heartbeat-target.ts', import.meta.url));
const nemeses = ['kill', 'pause', 'power', 'crash-point', 'disk-corrupt', 'lost-disk', 'restart'];
const TIME_LIMIT_S = 20;
/** Times are rounded, and a kill may wait for the node's next handler. */
const SLACK_S = 0.025;

/** What happened to one node: a log line, `started` or `killed`. */
interface Event {
  readonly atS: number;
  readonly what: string;
}

function isTrueState(state: string, eventsOf: (node: string) => readonly Event[]): boolean {
  const [, node = '', what = '', from, to = from] =
    /^(\S+): (.*) (?:from|at) ([\d.]+) s(?: to ([\d.]+) s)?$/.exec(state)!;
  const [fromS, toS] = [Number(from) + SLACK_S, Number(to) - SLACK_S];
  if (fromS >= toS) return true;
  const events = eventsOf(node);
  const before = events.findLast(({ atS }) => atS <= fromS)?.what ?? '';
  const during = events.filter(({ atS }) => atS > fromS && atS < toS).map((event) => event.what);
  if (what.startsWith('down')) return before === 'killed' && during.every((each) => each === 'killed');
  if (what === 'paused') return before !== 'killed' && during.length === 0;
  if (what.startsWith('crashed'))
    return events.some(
      ({ atS, what: each }) => each === 'killed' && atS >= fromS - 2 * SLACK_S && atS <= toS + 2 * SLACK_S,
    );
  return [before, ...during].every((each) => showsLeader(each, /^leader in term (\d+)$/.exec(what)![1]!));
}

function showsLeader(line: string, term: string): boolean {
  return new RegExp(`leader.*"term":${term}\\b`).test(line);
}

function areTwoLeaders(text: string, eventsOf: (node: string) => readonly Event[]): boolean {
  const leads = (node: string, term: string, at: string) =>
    eventsOf(node).some(
      ({ atS, what }, i, all) =>
        showsLeader(what, term) &&
        atS <= Number(at) + 0.001 &&
        (all[i + 1]?.atS ?? Infinity) >= Number(at) - SLACK_S,
    );
  const atOnce = /^Two leaders from (\S+) s: (\S+) \(term (\d+)\) and (\S+) \(term (\d+)\)$/.exec(text);
  if (atOnce !== null) {
    const [, at, a, first, b, second] = atOnce;
    return a !== b && leads(a!, first!, at!) && leads(b!, second!, at!);
  }
  const [, term, a, first, b, second] =
    /^Two leaders in term (\d+): (\S+) \(from (\S+) s\) and (\S+) \(from (\S+) s\)$/.exec(text)!;
  return a !== b && leads(a!, term!, first!) && leads(b!, term!, second!);
}

it('every state and pair of leaders that a report names is real', async () => {
  const catalog = new Catalog();
  let unseen = ['leaders from', 'leaders in', 'crashed', 'down from', 'wiped', 'leader in term', 'paused'];
  for (let seed = 1; seed <= scaled(3, 40); seed++) {
    const input = {
      target,
      workload: 'register',
      seed,
      nemeses,
      rate: 1,
      timeLimitS: TIME_LIMIT_S,
      nemesisIntervalS: 1,
    };
    const scenario = await resolveScenario(input, catalog);
    const logs: LogLine[] = [];
    const events = new Map<string, Event[]>();
    const record = (node: string, timeNs: number, what: string) =>
      void (events.get(node) ?? events.set(node, []).get(node)!).push({ atS: timeNs / 1e9, what });
    const { history, faults, outages, durationMs } = await run({
      scenario,
      catalog,
      recorder: {
        dir: '',
        op() {},
        log(line) {
          logs.push(line);
          record(line.node, line.timeNs, line.text);
        },
      },
      observers: {
        onNodeEvent: ({ kind, node, timeNs }) =>
          void (['started', 'killed'].includes(kind) && record(node, timeNs, kind)),
      },
    });
    // Runs of earlier releases have no record of outages.
    const inferred = nodeSpansOf({ history, logs, faults, endMs: durationMs });
    const recorded = nodeSpansOf({ history, logs, faults, outages, endMs: durationMs });
    expect(outages!.length).toBeGreaterThan(0);
    const [states, pairs] = [new Set<string>(), new Set<string>()];
    for (const spans of [inferred, recorded])
      for (let fromMs = 0; fromMs < 1000 * TIME_LIMIT_S; fromMs += 100) {
        const line = nodeStatesOf(spans, { fromMs, untilMs: fromMs + 150, focusMs: fromMs });
        for (const [nodes, state] of line.states.map((text) => text.split(': ')))
          if (state !== undefined) for (const node of nodes!.split(', ')) states.add(`${node}: ${state}`);
        if (line.twoLeaders !== null) pairs.add(line.twoLeaders);
      }
    const eventsOf = (node: string) => events.get(node)!;
    expect(
      [...states].filter((state) => !isTrueState(state, eventsOf)),
      `seed ${seed}`,
    ).toEqual([]);
    expect(
      [...pairs].filter((pair) => !areTwoLeaders(pair, eventsOf)),
      `seed ${seed}`,
    ).toEqual([]);
    for (const text of [...states, ...pairs]) unseen = unseen.filter((kind) => !text.includes(kind));
  }
  expect(unseen).toEqual([]);
});
