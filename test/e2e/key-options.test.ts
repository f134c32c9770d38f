/** `--key-dist`, `--max-writes-per-key`, `--backlog` and the final reads of transactions, as commands. */

import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { InProcessUser } from '../cli/in-process.ts';

type MicroOp = readonly [f: string, key: number, value: unknown];

it('the options shape the load, are stored with the run, and every key is read at the end', async () => {
  const user = new InProcessUser();
  const options = '--key-dist zipf --max-writes-per-key 4';
  const result = await user.runJson(`test raft -w append -t 2 -s 1 ${options} --no-report`);
  expect(result.valid).toBe(true);
  expect(result.reproduce).toContain(options);
  const ops = user
    .read('runs/latest/history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { type: string; value: MicroOp[] });
  const lastWrite = ops.findLastIndex(({ value }) => value.some(([f]) => f === 'append'));
  const appends = ops.flatMap(({ value }) => value.filter(([f]) => f === 'append'));
  expect(Math.max(...appends.map(([, , element]) => element as number))).toBe(4);
  const finalReads = ops.slice(lastWrite + 1).flatMap(({ type, value }) => (type === 'ok' ? value : []));
  expect(finalReads.map(([, key]) => key)).toEqual(expect.arrayContaining(appends.map(([, key]) => key)));
  expect(await user.runJson('replay runs/latest')).toMatchObject({ traceHash: result.traceHash });
}, 120_000);

it('--backlog is part of the reproduce command', async () => {
  const { valid, reproduce } = await new InProcessUser().runJson(
    'test raft -w queue -t 1 -s 1 --backlog 5 --no-report',
  );
  expect(valid).toBe(true);
  expect(reproduce).toContain('--backlog 5');
});

it('--small-counters reaches the workload and the reproduce command', async () => {
  const user = new InProcessUser();
  const { valid, reproduce } = await user.runJson(
    'test raft -w counter -t 1 --rate 30 -s 1 --small-counters --no-report',
  );
  expect([valid, reproduce]).toEqual([true, expect.stringContaining('--small-counters')]);
  const ops = user
    .read('runs/latest/history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(Math.max(...ops.filter(({ f }) => f === 'add').map(({ value }) => value))).toBe(5);
});

it.each([
  [{ workload: 'append', keyDist: 'zpif' }, /key distribution.*zpif.*zipf/],
  [{ workload: 'append', maxWritesPerKey: 0 }, /--max-writes-per-key must be an integer from 1/],
  [{ workload: 'append', maxWritesPerKey: 1.5 }, /must be an integer/],
  [{ workload: 'queue', backlog: 0 }, /--backlog must be .* from 1 to 40000/],
  [{ workload: 'register', keyDist: 'zipf' }, /--key-dist applies to .* not to the workload "register"/],
])('%j is rejected', async (input, message) => {
  await expect(resolveScenario({ target: 'raft', ...input } as never, new Catalog())).rejects.toThrow(
    message,
  );
});
