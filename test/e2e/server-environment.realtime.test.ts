/** External servers must not depend on the machine's configuration. */
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import netns from '../../src/deployments/netns.ts';
import { COMMAND } from '../cli/user.ts';
import { titled } from '../titled.ts';

const OTHER_USER = 23_456;

const dir = mkdtempSync(path.join(tmpdir(), 'faultline-environment-'));
afterAll(() => rmSync(dir, { recursive: true }));

const { available, reason } = await netns.available();

describe.runIf(available)(titled('as root', reason), () => {
  it("PostgreSQL runs below another user's private home, and ignores PG* variables", async () => {
    const home = path.join(dir, 'home');
    mkdirSync(path.join(home, 'project'), { recursive: true });
    chownSync(home, OTHER_USER, OTHER_USER);
    chmodSync(home, 0o750);
    const env = { PGDATABASE: 'none', PGPORT: '1', PGSSLMODE: 'require', PGOPTIONS: '-c no_such_setting=1' };
    // The replica also runs pg_isready and pg_basebackup, which read these variables too.
    const args =
      'test postgres-replica --workload set -t 1 --op-timeout 60 --rate 50 --concurrency 2 --no-report'.split(
        ' ',
      );
    const options = { cwd: path.join(home, 'project'), env, reject: false, all: true } as const;
    const { exitCode, all } = await execa(process.execPath, [COMMAND, ...args], options);
    expect(exitCode, all).toBe(0);
  }, 240_000);
});
