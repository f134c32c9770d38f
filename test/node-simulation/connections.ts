/** Runs of the services in `fixtures/connections`. */
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

export const [SINGLE, TIERS] = ['single.mjs', 'tiers.mjs'].map((name) =>
  fileURLToPath(new URL(`../fixtures/connections/${name}`, import.meta.url)),
);
export const SHORT = '-t 3 --rate 20 --concurrency 4 --nemesis-interval 0.3 --recovery 2 --op-timeout 1';

export async function run(words, files = {}) {
  const user = new InProcessUser(files);
  const result = await user.runJson(`test ${words} --seed 1 --no-report`);
  const ops = user.read('runs/latest/history.jsonl').trim().split('\n').map(JSON.parse);
  const values = ops.filter(({ type, value }) => type === 'invoke' && value?.links).map(({ value }) => value);
  return { user, result, ops, links: new Set(values.flatMap(({ links }) => links.map(String))) };
}

/** Runs the one-node service with these options, which make its clients disconnect. */
export async function expectDisconnects(options: string, files: Record<string, string> = {}): Promise<void> {
  const { user, result, ops } = await run(`${SINGLE} ${SHORT} ${options}`, files);
  const abandoned = ops.filter(({ error }) => error === 'disconnected');
  expect(result.valid, result.reasons.join()).toBe(true);
  expect(new Set(abandoned.map(({ type }) => type))).toEqual(new Set(['info']));
  expect(user.read('runs/latest/logs/n1.log')).toContain('the client has gone');
}
