/**
 * Throughput when testing third-party servers, and the harness's share of the CPU time: registers on etcd and
 * Redis, with 50 closed-loop clients. The servers' CPU time is what the kernel reports for terminated child
 * processes.
 */
import { readFileSync } from 'node:fs';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { type Bench, cpuMs, type Row } from './main.ts';

const CLIENTS = 50;
const SECONDS = 10;
/** More than any of them can serve. */
const RATE = 100_000;
const MS_PER_TICK = 10;

const bench: Bench = {
  about:
    `Registers on real servers, ${CLIENTS} clients, ${SECONDS} s: operations a second, and the ` +
    'part of faultline in all processor time, checkers included.',
  async measure() {
    const rows: Row[] = [];
    for (const target of ['etcd', 'redis']) rows.push(await rowOf(target));
    return rows;
  },
};
export default bench;

async function rowOf(target: string): Promise<Row> {
  const catalog = new Catalog();
  const input = { target, workload: 'register', concurrency: CLIENTS, rate: RATE, timeLimitS: SECONDS };
  const scenario = await resolveScenario({ ...input, seed: 1 }, catalog);
  const begun = { own: cpuMs(), children: childrenCpuMs() };
  const { valid, counts } = await run({ scenario, catalog });
  const own = cpuMs() - begun.own;
  const children = childrenCpuMs() - begun.children;
  if (valid !== true) throw new Error(`${target} was not valid`);
  const answered = counts.ok + counts.fail;
  return {
    what: target,
    figures: {
      'ops/s': answered / SECONDS,
      'own CPU ms a 1000 ops': own / (answered / 1000),
      'own share of CPU %': (100 * own) / (own + children),
    },
  };
}

/** Fields 16 and 17 of /proc/self/stat: the CPU time of terminated descendants. */
function childrenCpuMs(): number {
  const text = readFileSync('/proc/self/stat', 'utf8');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) * MS_PER_TICK;
}
