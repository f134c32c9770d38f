import { readdirSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { scratchDirectory } from '../../../test/setup/scratch.ts';
import { NodeRunner } from './node-runner.ts';
import { ServerProcess } from './server/process.ts';

/** The server neither stops nor exits at a signal, as if it were waiting for a stalled sync. */
function stalledServer(fields = {}) {
  const command = { run: ['node'], ...fields };
  const dataDirectory = scratchDirectory('faultline-node-runner-');
  const signals = [];
  const spawn = vi.spyOn(ServerProcess, 'spawn').mockReturnValue({
    ref: { pid: process.pid },
    listening: Promise.resolve(1),
    exited: new Promise(() => {}),
    signal: (name) => signals.push(name),
    isStopped: () => false,
  });
  onTestFinished(() => spawn.mockRestore());
  const spec = { id: 'n1', dataDirectory, command, listen: { host: '127.0.0.1', port: 1 } };
  return { runner: new NodeRunner('n1', { spec: () => spec, onSpawn: () => {} }), signals, dataDirectory };
}

it('withdraws a pause that has not taken effect in time', async () => {
  const { runner, signals } = stalledServer();
  await runner.start();
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const paused = runner.pause();
  await vi.advanceTimersByTimeAsync(1);
  vi.advanceTimersByTime(60_000);
  expect([await paused, runner.view.state, signals]).toEqual([null, 'up', ['SIGSTOP', 'SIGCONT']]);
});

it('acts on a killed node without waiting for its exit', async () => {
  const { runner, signals } = stalledServer();
  await runner.start();
  expect(await runner.whileExiting(async () => [...signals])).toEqual(['SIGKILL']);
});

it('reports a configuration file that it cannot write as a failed start of the node', async () => {
  const { runner } = stalledServer({ files: { conf: '', 'conf/main': '' } });
  await expect(runner.start()).rejects.toMatchObject({
    code: 'node-died',
    message: expect.stringContaining('node n1 could not be prepared: EEXIST'),
  });
});

it("puts only the target's files into a server's data directory", async () => {
  const { runner, dataDirectory } = stalledServer({ files: { 'server.conf': '' } });
  await runner.start();
  expect(readdirSync(dataDirectory)).toEqual(['server.conf']);
});
