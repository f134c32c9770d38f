/**
 * What the benchmarks of the bundled systems share. Machines differ, so `redis-benchmark` runs before and
 * after their parts as a yardstick, and every rate is also given as a ratio to it.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Row } from '../main.ts';
import { connected } from './connected.ts';
import { freePorts } from './free-ports.ts';
import { type Parts, rowsOf, selected } from './parts.ts';
import { isInstalled, REDIS } from './text-peer.ts';

const YARDSTICK = { command: 'redis-benchmark', options: ['-t', 'get', '-P', '100', '-d', '100'] };
const YARDSTICK_READS = 2_000_000;
const RATES = ['opsPerS', 'messagesPerS', 'eventsPerS'];

export async function measureParts(parts: Parts): Promise<Row[]> {
  const chosen = selected(parts);
  const hasYardstick = isInstalled(REDIS) && isInstalled(YARDSTICK);
  if (!hasYardstick) console.error('no yardstick, because Redis is not installed: apt-get install redis');
  const before = hasYardstick ? await yardstick() : null;
  const rows = await rowsOf(chosen);
  if (before === null) return rows;
  const after = await yardstick();
  const opsPerS = (before + after) / 2;
  const what = `yardstick: ${YARDSTICK.command} ${YARDSTICK.options.join(' ')}`;
  return [...rows.map((row) => withRatio(row, opsPerS)), { what, figures: { opsPerS, before, after } }];
}

function withRatio({ what, figures }: Row, yardstickPerS: number): Row {
  const rate = RATES.map((name) => figures[name]).find((value) => value !== undefined);
  return { what, figures: rate === undefined ? figures : { ...figures, ofYardstick: rate / yardstickPerS } };
}

/** Reads per second. */
async function yardstick(): Promise<number> {
  const [port] = await freePorts(1);
  const server = spawn(REDIS.command, REDIS.options(port!), { stdio: 'ignore' });
  const exited = once(server, 'exit');
  try {
    (await connected(port!)).destroy();
    const options = [...YARDSTICK.options, '-p', String(port), '-n', String(YARDSTICK_READS), '--csv'];
    const output = execFileSync(YARDSTICK.command, options, { encoding: 'utf8' });
    const perS = /^"GET","([\d.]+)"/m.exec(output)?.[1];
    if (perS === undefined) throw new Error(`${YARDSTICK.command} printed no rate: ${output}`);
    return Number(perS);
  } finally {
    server.kill();
    await exited;
  }
}
