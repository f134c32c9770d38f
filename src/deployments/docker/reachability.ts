/**
 * Checks whether clients can reach the containers and whether the containers can reach each other. Without
 * these checks, a network that the engine has not connected would look like an unavailable system.
 */
import { existsSync, readFileSync } from 'node:fs';
import { finished } from 'node:stream/promises';
import type { Container } from 'dockerode';
import { FaultlineError } from '../../core/errors.ts';
import { type Engine, isPodman } from './engine.ts';

const ROUTES = '/proc/net/route';
const PROBE_TIMEOUT_S = 10;
/** The exit code of `timeout`. */
const TIMED_OUT = 124;

/** To be called after each container has started, with its address. Throws a `FaultlineError`. */
export type StartCheck = (container: Container, host: string) => Promise<void>;

export async function checkNetwork(engine: Engine): Promise<StartCheck> {
  if (!(await isPodman(engine))) return async () => {};
  const started: string[] = [];
  return async (container, host) => {
    if (started.push(host) === 2) await checkForwarding(container, started[0]!);
  };
}

/** Whether this process has a route over the bridge. On any system but Linux, the engine is elsewhere. */
export function isRouted(bridge: string): boolean {
  if (process.platform !== 'linux' || !existsSync(ROUTES)) return false;
  return readFileSync(ROUTES, 'utf8').includes(`\n${bridge}\t`);
}

/** Podman adds no firewall rules for an internal network, so the machine's FORWARD policy applies to it. */
async function checkForwarding(from: Container, to: string): Promise<void> {
  // Nothing listens on port 1: a refused connection proves that packets arrive.
  const Cmd = ['timeout', String(PROBE_TIMEOUT_S), 'bash', '-c', `: </dev/tcp/${to}/1`];
  const exec = await from.exec({ Cmd, AttachStdout: true, AttachStderr: true });
  await finished((await exec.start({})).resume(), { writable: false });
  if ((await exec.inspect()).ExitCode !== TIMED_OUT) return;
  throw new FaultlineError(
    'no-network',
    "the containers cannot reach each other: this machine's firewall drops forwarded packets " +
      '(Docker sets the FORWARD policy to DROP, which also applies to Podman); use Docker, or --on netns',
  );
}
