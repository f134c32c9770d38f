/**
 * Third-party servers. The example in docs/guides/testing-a-server.md works, also with a client in another
 * language. A server that misbehaves gives `unknown`, with the reason and its last output.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { missingPrograms } from '../../src/deployments/linux/programs.ts';
import { faultline } from '../contract/faultline.ts';
import { tutorial } from './tutorial.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const DIRECTORY = 'test/fixtures/http-kv';

interface Reported {
  readonly valid: unknown;
  readonly reasons: readonly string[];
  readonly counts: { readonly ok: number };
}

async function tested(
  words: string,
  directory = DIRECTORY,
): Promise<Reported & { readonly exitCode: number }> {
  const defaults = '--rate 200 --op-timeout 2 --seed 1 --no-report --json';
  const { exitCode, stdout, stderr } = await faultline([
    'test',
    ...`${directory}/${words} ${defaults}`.split(' '),
  ]);
  expect(stdout, stderr).not.toBe('');
  return { exitCode, ...(JSON.parse(stdout) as Reported) };
}

describe('the example', () => {
  it('is valid without faults', async () => {
    const { exitCode, reasons, counts } = await tested('my-server.ts --time-limit 4');
    expect(exitCode, reasons.join('\n')).toBe(0);
    expect(counts.ok).toBeGreaterThan(50);
  });

  it('is caught losing its data when it is killed', async () => {
    const faults = '--nemesis kill --nemesis-interval 2 --time-limit 8 --recovery 3';
    const { exitCode, reasons } = await tested(`my-server.ts ${faults}`);
    expect(exitCode, reasons.join('\n')).toBe(1);
    expect(reasons[0]).toMatch(/^linearizable: /);
  });

  it('survives kills with the fix that the page shows', async () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'faultline-mended-'));
    try {
      cpSync(path.join(ROOT, DIRECTORY), directory, { recursive: true });
      writeFileSync(path.join(directory, 'server.mjs'), tutorial.unsynced());
      const faults = '--nemesis kill --nemesis-interval 2 --time-limit 8 --recovery 5';
      const { exitCode, reasons } = await tested(`my-server.ts ${faults}`, directory);
      expect(exitCode, reasons.join('\n')).toBe(0);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  const missing = missingPrograms(['python3']);
  it.skipIf(missing.length > 0)('can be asked by a client in Python', async () => {
    const { exitCode, reasons, counts } = await tested('my-server-python.ts --time-limit 5');
    expect(exitCode, reasons.join('\n')).toBe(0);
    expect(counts.ok).toBeGreaterThan(20);
  });
});

describe('a server that', () => {
  it.each([
    ['does-not-start', /exit code 3.*cannot read my configuration/],
    ['answers-garbage', /client error on n1: .*fetch failed/],
    ['hangs', /last log lines of n1: about to have trouble: hangs/],
    ['hangs-later', /nothing has succeeded since/],
    ['wrong-port', /did not start within 30 s.*on 127[.\d]+:8080.*about to have trouble: wrong-port/],
  ])('%s gives an unknown verdict, with the reason', { timeout: 120_000 }, async (trouble, reason) => {
    // The run is shorter than the liveness bound, so it cannot prove an outage.
    const timeLimitS = trouble === 'hangs-later' ? 10 : 7;
    const words = `troubled-server.ts --set trouble=${trouble} --time-limit ${timeLimitS} --recovery 20`;
    const { exitCode, reasons } = await tested(`${words} --start-timeout 30`);
    expect(reasons.join('\n')).toMatch(reason);
    expect(exitCode).toBe(2);
  });

  it.each([
    ['dies', /exited unexpectedly.*exit code 4/],
    ['fills-its-disk', /exited unexpectedly.*ENOSPC/],
  ])('%s is invalid, and its crash leads', { timeout: 120_000 }, async (defect, reason) => {
    const words = `troubled-server.ts --set trouble=${defect} --time-limit 7 --recovery 20`;
    const { exitCode, reasons } = await tested(words);
    expect(reasons[0]).toMatch(reason);
    expect(exitCode).toBe(1);
  });

  it('hangs for longer than the liveness bound is invalid', { timeout: 120_000 }, async () => {
    const words = 'troubled-server.ts --set trouble=hangs-later --time-limit 6 --recovery 3 --op-timeout 1';
    const { exitCode, reasons } = await tested(words);
    expect(reasons.join('\n')).toMatch(/availability: no response for/);
    expect(exitCode).toBe(1);
  });
});
