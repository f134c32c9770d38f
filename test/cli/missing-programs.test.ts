/** A message for a missing program begins with what to install. */
import { expect, it, vi } from 'vitest';
import { tracerHost } from '../../src/runtimes/native/tracer/addon.ts';
import { pretendInstalled } from '../setup/pretended-host.ts';
import { InProcessUser } from './in-process.ts';

const user = new InProcessUser();

async function rejectionOf(command) {
  const { exitCode, stderr } = await user.run(command);
  expect(exitCode).toBe(254);
  return stderr;
}

it.each([
  ['test redis --on sim', /^faultline: install redis-server: "redis" cannot run on "sim"/],
  ['test etcd --on sim', /^faultline: install etcd-server: .* "etcd", which is not installed$/m],
  ['test raft --on docker', /^faultline: install Docker and start it/],
])('%s', async (command, message) => expect(await rejectionOf(command)).toMatch(message));

it('a build without the tracer asks for its compiler', async () => {
  pretendInstalled('redis-server');
  vi.spyOn(tracerHost, 'isBuilt').mockReturnValue(false);
  expect(await rejectionOf('test redis --on sim')).toMatch(
    /^faultline: install a C compiler .*lacks the tracer/,
  );
});
