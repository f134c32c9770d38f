/**
 * Third-party servers. The example in docs/guides/testing-a-server.md works, also with a client in another
 * language. A server that misbehaves gives `unknown`, with the reason and its last output.
 */

import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { missingPrograms } from '../../src/runtimes/host-programs.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { type Gate, gates, LONG_BOUND, startGated, succeedsAfter } from '../deployments/gates.ts';
import { nightly, sample } from '../tiers.ts';
import { titled } from '../titled.ts';
import { tutorial } from './tutorial.ts';

const EXAMPLE = fileURLToPath(new URL('../fixtures/http-kv', import.meta.url));

interface Reported {
  readonly valid: unknown;
  readonly reasons: readonly string[];
  readonly counts: { readonly ok: number };
}

/** Runs in a copy of the example, in which `files` are added or replaced. */
async function tested(
  words: string,
  files: Readonly<Record<string, string>> = {},
): Promise<Reported & { readonly exitCode: number | undefined }> {
  const user = new InProcessUser(files);
  cpSync(EXAMPLE, user.dir, { recursive: true, force: false });
  const command = `test ./${words} --rate 200 --seed 1 --no-report --json`;
  // Gates need a separate process.
  const { exitCode, stdout, stderr } = await ('gates.json' in files
    ? startGated(user, command)
    : user.run(command));
  expect(stdout, stderr).not.toBe('');
  return { exitCode, ...(JSON.parse(stdout) as Reported) };
}

/** Kills the server once, when it has served more than 50 operations. */
function killed(target: string, server: string) {
  const waits: readonly Gate[] = [
    { before: 'kill', match: /"ok"/, times: 51 },
    { before: 'kill', match: /"ok".*"cas"/ },
    succeedsAfter('start', 'read'),
  ];
  const files = {
    'server.mjs': server,
    'kill.yaml': '- { at: 0.1, fault: kill, for: 0.1 }',
    ...gates(...waits),
  };
  return tested(`${target} --schedule kill.yaml --time-limit 4 --recovery 1 ${LONG_BOUND}`, files);
}

describe('the example', () => {
  // In CI, the starter project loses its data in a kill, and the next test kills the fixed server.
  nightly(() => {
    it('is caught losing its data when it is killed', async () => {
      const { exitCode, reasons } = await killed('my-server.ts', tutorial.inMemory());
      expect(exitCode, reasons.join('\n')).toBe(1);
      expect(reasons[0]).toMatch(/^linearizable: /);
    });

    it('survives a kill with the fix that the page shows', async () => {
      const { exitCode, reasons, counts } = await killed('my-server.ts', tutorial.unsynced());
      expect(exitCode, reasons.join('\n')).toBe(0);
      expect(counts.ok).toBeGreaterThan(50);
    });
  });

  const noPython = missingPrograms(['python3']).length > 0 ? 'it needs python3' : undefined;
  it.skipIf(noPython)(titled('can be asked by a client in Python', noPython), async () => {
    const { exitCode, reasons, counts } = await killed('my-server-python.ts', tutorial.unsynced());
    expect(exitCode, reasons.join('\n')).toBe(0);
    expect(counts.ok).toBeGreaterThan(50);
  });
});

describe('a server that', () => {
  it.each(
    sample(
      [
        ['does-not-start', /exit code 3.*cannot read my configuration/],
        ['answers-garbage', /client error on n1: .*fetch failed/],
        ['hangs', /last log lines of n1: about to have trouble: hangs/],
        ['hangs-later', /nothing has succeeded since/],
        ['wrong-port', /did not start within 6 s.*on 127[.\d]+:8080.*about to have trouble: wrong-port/],
      ],
      1,
    ),
  )('%s gives an unknown verdict, with the reason', async (trouble, reason) => {
    // The run is shorter than the liveness bound, so it cannot prove an outage.
    const timeLimitS = trouble === 'hangs-later' ? 9 : 1;
    const words = `troubled-server.ts --set trouble=${trouble} --time-limit ${timeLimitS} --recovery 20 --op-timeout 2`;
    const { exitCode, reasons } = await tested(
      trouble === 'wrong-port' ? `${words} --start-timeout 6` : words,
    );
    expect(reasons.join('\n')).toMatch(reason);
    expect(exitCode).toBe(2);
  });

  it.each(
    sample(
      [
        ['dies', /exited unexpectedly.*exit code 4/],
        ['fills-its-disk', /exited unexpectedly.*ENOSPC/],
      ],
      1,
    ),
  )('%s is invalid, and its crash leads', async (defect, reason) => {
    const words = `troubled-server.ts --set trouble=${defect} --time-limit 3 --recovery 20`;
    const { exitCode, reasons } = await tested(words);
    expect(reasons[0]).toMatch(reason);
    expect(exitCode).toBe(1);
  });

  nightly(() => {
    it('hangs for longer than the liveness bound is invalid', async () => {
      const words = 'troubled-server.ts --set trouble=hangs-later --time-limit 7 --recovery 3 --op-timeout 2';
      const { exitCode, reasons } = await tested(words);
      expect(reasons.join('\n')).toMatch(/availability: no successful response for/);
      expect(exitCode).toBe(1);
    });
  });
});
