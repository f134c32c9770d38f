/** Each operation records the node that served it, which may not be its client's first node. */

import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { LogLine } from '../../src/core/cluster.ts';
import { History } from '../../src/core/history/history.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { OpEncoder } from '../../src/store/op-line.ts';
import { parseOpLine } from '../../src/store/op-parser.ts';

it('attributes Raft writes to the leader, and survives history.jsonl', async () => {
  const catalog = new Catalog();
  const input = { target: 'raft', workload: 'register', seed: 1, timeLimitS: 3, nemeses: [] };
  const scenario = await resolveScenario(input, catalog);
  const leaders = new Set<string>();
  const log = ({ node, text }: LogLine) => void (text.startsWith('became-leader') && leaders.add(node));
  const { history } = await run({ scenario, catalog, recorder: { dir: '', op() {}, log } });
  const writes = [...history].filter(({ type, f }) => type === 'ok' && f === 'write');
  expect(leaders.size).toBeLessThan(scenario.nodes);
  expect(new Set(writes.map(({ process }) => process)).size).toBeGreaterThan(leaders.size);
  expect(new Set(writes.map(({ node }) => node))).toEqual(leaders);

  const encoder = new OpEncoder();
  const stored = History.of([...history].map((op) => parseOpLine(encoder.line(op))));
  for (const { index, node } of writes) expect(stored.nodeOf(stored.pairOf(index))).toBe(node);
});
