/** A user with the service of `test/fixtures/described`, and an empty record of checked descriptions. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const fixture = (name: string): string =>
  readFileSync(new URL(`../fixtures/described/${name}`, import.meta.url), 'utf8');

export const TARGET: string = fixture('target.yaml');
export const SHORT = '--on sim -t 1 --rate 40 --seed 1 --no-report';

/** Each pair of `edits` is a text of the target and its replacement. */
export function describedUser(...edits: readonly (readonly [string, string])[]): InProcessUser {
  const target = edits.reduce((text, [old, replacement]) => {
    if (!text.includes(old)) throw new Error(`the target has no "${old}"`);
    return text.replace(old, replacement);
  }, TARGET);
  const user = new InProcessUser({ 'target.yaml': target, 'service.mjs': fixture('service.mjs') });
  vi.stubEnv('XDG_CACHE_HOME', path.join(user.dir, '.cache'));
  onTestFinished(() => void vi.unstubAllEnvs());
  return user;
}

/** The text of every file under `runs`. */
export function storedText({ dir }: InProcessUser): string {
  return readdirSync(path.join(dir, 'runs'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(path.join(entry.parentPath, entry.name), 'utf8'))
    .join('\n');
}
