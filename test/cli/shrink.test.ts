/** `faultline shrink` and `explain` reject what is not a failing run. */
import { describe, expect, it, vi } from 'vitest';
import { quietContext } from '../../src/engine/context.ts';
import { withShrunk } from '../../src/engine/shrink.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { inlineWorkers } from '../inline-workers.ts';
import { InProcessUser } from './in-process.ts';

const TIMEOUT_MS = 1_200_000;

describe('there is nothing to shrink in', () => {
  const user = new InProcessUser({ 'other.json': '{"version":1}' });

  it('a valid run', { timeout: TIMEOUT_MS }, async () => {
    await user.runJson('test raft --time-limit 2 --seed 1 --no-report');
    const { error } = await user.runJson('shrink latest');
    expect(error!.message).toMatch(/is not invalid: there is no failure to investigate$/);
  });

  it('a run that no longer fails', { timeout: TIMEOUT_MS }, async () => {
    const result = JSON.parse(user.read('runs/latest/result.json')) as { results: object[] };
    const bad = {
      checker: 'linearizable',
      valid: false,
      summary: '',
      anomalies: [{ type: 'x', message: 'x', ops: [] }],
    };
    user.write('runs/latest/result.json', JSON.stringify({ ...result, results: [bad] }));
    const { error } = await user.runJson('explain latest');
    expect(error!.message).toContain('does not fail any more, though its trace is the same');
  });

  it('a run whose first replay was cut off, which may still fail', async () => {
    const timeout = vi.fn(() => new AbortController().signal).mockReturnValueOnce(AbortSignal.abort());
    const context = { ...quietContext(), ...inlineWorkers(), clock: { nowMs: () => 0, timeout } };
    const request = { stored: readRun(`${user.dir}/runs/latest`), budgetMs: 60_000, jobs: 1, share: 0.75 };
    await expect(withShrunk(request, context, vi.fn())).rejects.toMatchObject({ code: 'no-time' });
  });

  it('a file, given with options that it already fixes', async () => {
    user.write('small.json', '{"version":1,"scenario":{},"plan":{"ops":[]},"failure":{}}');
    const { error } = await user.runJson('test small.json --seed 5');
    expect(error!.message).toBe('small.json describes the whole run; omit --seed, or edit the file');
  });

  it('a missing file', async () => {
    const { error, exitCode } = await user.runJson('test gone.json');
    expect(error).toEqual({ code: 'no-such-file', message: 'there is no file gone.json' });
    expect(exitCode).toBe(254);
  });

  it('an unrelated file', async () => {
    const { error } = await user.runJson('test other.json');
    expect(error!.message).toContain('is not a reproduction; "faultline shrink RUN" makes one');
  });
});
