/** Stops a container as `docker stop` does, which also suspends its restart policy. */
import type { Container } from 'dockerode';
import { DEFAULT_STOP, type NodeStop, type StopRequest } from '../deploys/stops.ts';
import { statusOf } from '../docker/engine.ts';

/** The engine's response if the container has already stopped. */
const NOT_MODIFIED = 304;
const KILLED = 137;

export async function stopContainer(container: Container, request: StopRequest): Promise<NodeStop> {
  const own = (await container.inspect()).Config as { StopSignal?: string; StopTimeout?: number };
  const signal = request.signal ?? (own.StopSignal || DEFAULT_STOP.signal);
  const graceMs = request.graceMs ?? (own.StopTimeout ?? DEFAULT_STOP.graceMs / 1000) * 1000;
  const startMs = performance.now();
  // The engine's timeout is in whole seconds. It still applies if this process dies.
  const timer = setTimeout(() => void container.kill().catch(() => {}), graceMs);
  try {
    await container.stop({ t: Math.ceil(graceMs / 1000), ...(request.signal && { signal }) });
  } catch (error) {
    if (statusOf(error) !== NOT_MODIFIED) throw error;
  } finally {
    clearTimeout(timer);
  }
  const tookMs = performance.now() - startMs;
  await container.wait({ condition: 'not-running' });
  const { ExitCode } = (await container.inspect()).State;
  return {
    signal,
    status: `exit code ${ExitCode}`,
    tookMs,
    isOverdue: ExitCode === KILLED && tookMs >= graceMs,
  };
}
