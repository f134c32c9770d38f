/** Native programs on a host that differs from that of a stored run, or that refuses the tracer. */

import { cpSync } from 'node:fs';
import { release } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { quietContext } from '../../src/engine/context.ts';
import { withShrunk } from '../../src/engine/shrink.ts';
import { readReproduction } from '../../src/store/reproduction-file.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { inlineWorkers } from '../inline-workers.ts';
import { isInstalled } from '../installed.ts';
import { nightly, scaled } from '../tiers.ts';
import { CAN_TRACE, withTracer } from '../tracer.ts';
import { InProcessUser } from './in-process.ts';
import { COMMAND } from './user.ts';

/** Runs its arguments where `personality` fails, as it does in a container. */
const CONFINE = `
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int argc, char **argv) {
  struct sock_filter code[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_personality, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = { 4, code };
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
  return execv(argv[1], argv + 1);
}`;

const user = new InProcessUser({ 'confine.c': CONFINE });

it.runIf(CAN_TRACE)(withTracer('doctor reports what the host refuses, and the remedy'), async () => {
  const run = execa({ cwd: user.dir, env: { DOCKER_HOST: `unix://${user.dir}/no-engine.sock` } });
  await run('cc', ['confine.c', '-o', 'confine']);
  const { stdout } = await run('./confine', [process.execPath, COMMAND, 'doctor']);
  expect(stdout).toMatch(/✗ native .* need personality, .*\(EPERM\).*seccomp=unconfined$/);
});

const canRun = CAN_TRACE && isInstalled('redis-server');

describe.runIf(canRun)(
  `a failure of Redis${canRun ? '' : ': NOT TESTED, needs the tracer and Redis'}`,
  () => {
    let original: string;
    beforeAll(async () => {
      const faults = '--nemesis power --nemesis-interval 0.5';
      const outcome = await user.runJson(
        `test redis -w set --on sim ${faults} -t 1 --recovery 1 -r 10 -s 1 --no-report`,
      );
      expect(outcome.valid).toBe(false);
      original = outcome.run;
    }, 120_000);

    /** A copy of the run, with edited files. */
    function copy(name: string, edits: Record<string, (content) => void>): string {
      cpSync(original, path.join(user.dir, name), { recursive: true });
      for (const [file, edit] of Object.entries(edits)) {
        const content = JSON.parse(user.read(name, file));
        edit(content);
        user.write(path.join(name, file), JSON.stringify(content));
      }
      return `./${name}`;
    }
    const onOldKernel = (result) => Object.assign(result.fingerprint, { kernel: 'old\u001b[2J' });
    const withoutFaults = (plan) =>
      Object.assign(plan, { ops: plan.ops.filter(({ thread }) => thread >= 0) });

    it('has the program, its libraries, the dynamic linker and the host in its fingerprint', () => {
      const { files, cpu, kernel } = readRun(original).result.fingerprint;
      for (const name of [/^redis-|^valkey-/, /^libc[.-]/, /^ld-/])
        expect(files.map((each) => path.basename(each.path))).toContainEqual(expect.stringMatching(name));
      expect(cpu.features).toContain('sse2');
      expect(kernel).toBe(release());
    });

    it('says what differs, as text, and does not search if the trace is the same', async () => {
      const { stdout, exitCode } = await user.run(`replay ${copy('same', { 'result.json': onOldKernel })}`);
      expect(stdout).toMatch(/^fingerprint +kernel old\\u001b\[2J then, .*\nreplay +same trace hash \w+$/m);
      expect(stdout).not.toMatch(/^search/m);
      expect(exitCode).toBe(1);
    });

    nightly(() => {
      it('does not search if the diverged replay fails too', async () => {
        const edit = (result) => onOldKernel(Object.assign(result, { traceHash: '0' }));
        const { search, comparison } = await user.runJson(`replay ${copy('fails', { 'result.json': edit })}`);
        expect(search.foundIn).toBe('replay');
        expect(comparison.summary).toContain('the fingerprint differs');
        expect(comparison.summary).not.toContain('code under test');
      });
    });

    it('finds it in a variant if the diverged replay passes', async () => {
      const run = copy('passes', { 'result.json': onOldKernel, 'plan.json': withoutFaults });
      const found = await user.runJson(`replay ${run}`);
      expect(found).toMatchObject({ exitCode: 1, search: { foundIn: 'variant', failure: { type: 'lost' } } });
      const again = await user.runJson(`test ${found.scenario.file} --exact --no-report`);
      expect(again).toMatchObject({ valid: false, traceHash: found.traceHash });
    }, 300_000);

    it('does not excuse a divergence if the fingerprint is the same', async () => {
      const { search, comparison } = await user.runJson(
        `replay ${copy('edited', { 'plan.json': withoutFaults })}`,
      );
      expect(comparison).toMatchObject({ sameTrace: false, fingerprintChanges: [] });
      expect(comparison.summary).toContain('code under test has changed');
      expect(search).toBe(undefined);
    });

    it('rejects a damaged fingerprint', async () => {
      const edit = (result) => Object.assign(result.fingerprint, { files: [{ path: 1 }] });
      const { error } = await user.runJson(`replay ${copy('damaged', { 'result.json': edit })}`);
      expect(error).toMatchObject({ code: 'malformed-run', message: expect.stringContaining('fingerprint') });
    });

    nightly(() => {
      it('gives the shrunk run the fingerprint of the host that shrank it', async () => {
        const stored = readRun(path.join(user.dir, copy('shrunk', { 'result.json': onOldKernel })));
        // The command would also measure a baseline. The sample has a budget of ten trials.
        const { file } = await withShrunk(
          { stored, budgetMs: 250_000, jobs: 1 },
          { ...quietContext(), ...inlineWorkers({ jobMs: scaled(25_000, 0) }) },
          async (each) => each,
        );
        const { paths: _, ...ofCode } = readRun(original).result.fingerprint;
        expect(readReproduction(file).fingerprint).toEqual(ofCode);
        expect(user.read('shrunk', 'trials.jsonl')).not.toContain('nativeFiles');
      }, 300_000);
    });
  },
);
