/**
 * The command-line client of a running cluster: `node operate.js CLUSTER COMMAND [ARG …]`. An argument
 * `@FILE` stands for the bytes of that file, and `@-` for standard input; others are JSON or text. The result
 * is printed as raw bytes or as JSON. `status` works for every target, and other commands are its own.
 */

import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { FaultlineError } from '../core/errors.ts';
import type { Completion } from '../core/history/op.ts';
import { RealEnv } from '../env/real/real-env.ts';
import { type ClusterFile, homeNode, loadCluster, monitorAddress } from './cluster-file.ts';
import { exitWith } from './exit.ts';

/** The command fails if no node has responded by then. */
const SILENCE_MS = 15_000;
const STATUS_TIMEOUT_MS = 5000;

async function parseArgument(text: string): Promise<unknown> {
  if (text.startsWith('@'))
    return new Uint8Array(await (text === '@-' ? buffer(process.stdin) : readFile(text.slice(1))));
  try {
    const value: unknown = JSON.parse(text);
    // A key such as 1.10, or a long id, must not be changed by being read as a number.
    return typeof value === 'number' && String(value) !== text ? text : value;
  } catch {
    return text;
  }
}

function print({ type, value, error }: Completion): void {
  if (type !== 'ok') exitWith(new Error(`${type}: ${error}`));
  process.stdout.write(
    value instanceof Uint8Array ? value : `${JSON.stringify(value === undefined ? 'ok' : value)}\n`,
    () => process.exit(0),
  );
}

/** One line per node. Exits with 1 unless all are ready. */
async function printStatus({ nodes, addresses }: ClusterFile): Promise<void> {
  const statusOf = async (node: string) => {
    const { host, port } = monitorAddress(addresses[node]!);
    const url = `http://${host.includes(':') ? `[${host}]` : host}:${port}/ready`;
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(STATUS_TIMEOUT_MS) });
      return { node, ready: response.ok, ...((await response.json()) as object) };
    } catch {
      return { node, ready: false, error: `no response from ${url}` };
    }
  };
  const all = await Promise.all(nodes.map(statusOf));
  const text = all.map((status) => `${JSON.stringify(status)}\n`).join('');
  process.stdout.write(text, () => process.exit(all.every(({ ready }) => ready) ? 0 : 1));
}

async function main([source, f, ...texts]: readonly string[]): Promise<void> {
  if (source === undefined || f === undefined)
    throw new FaultlineError('bad-argument', 'usage: operate.js CLUSTER.json COMMAND [ARG …]');
  const { cluster, target } = await loadCluster(source);
  if (f === 'status') return printStatus(cluster);
  const { operator } = target;
  if (operator === undefined)
    throw new FaultlineError('not-supported', `${target.name} has no command but "status"`);
  const args = await Promise.all(texts.map(parseArgument));
  const env = new RealEnv<unknown>({
    ...cluster,
    // Process ids repeat across containers.
    id: `operator-${randomBytes(6).toString('hex')}`,
    protocol: target.protocol,
    addressOf: (id) => cluster.addresses[id],
    onLog: () => {},
    onCrash: exitWith,
  });
  env.enter(() => {
    const program = operator(env, homeNode(cluster));
    env.attach(program);
    program.invoke({ f, value: args }, print);
    env.after(SILENCE_MS, () => {
      if (env.counters.received === 0) exitWith(new Error(`no node responded within ${SILENCE_MS / 1000} s`));
    });
  });
}

main(process.argv.slice(2)).catch(exitWith);
