/** The start of a project. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeView } from '../../core/context.ts';
import { traitsOf } from '../../target/kinds.ts';
import type { ClusterSpec } from '../deployment.ts';
import { PORTS_MS_MAX, type PublishedPorts } from './published-ports.ts';

const POLL_MS = 250;

/** The line with which a service says that the load may begin. */
export const SETUP_COMPLETE: RegExp = /"antithesis_setup"\s*:\s*\{.*"status"\s*:\s*"complete"/;

/** Lets the probes see what the ports do before the first fault. A port that stays closed is not an error. */
export async function untilPortsOpen(
  nodes: readonly { ports: PublishedPorts | undefined; view: NodeView; probe(): Promise<unknown> }[],
  signal: AbortSignal,
): Promise<void> {
  const endMs = performance.now() + PORTS_MS_MAX;
  while (!signal.aborted && performance.now() < endMs) {
    const starting = nodes.filter(({ ports, view }) => ports?.mayBeStarting && view.state === 'up');
    if (starting.length === 0) return;
    await Promise.all(starting.map((node) => node.probe()));
    await sleep(POLL_MS);
  }
}

/** The limit on the start of all services: `--start-timeout`, or else the project's setting. */
export function projectStartTimeoutS(spec: Pick<ClusterSpec, 'startTimeoutS' | 'settings'>): number {
  return spec.startTimeoutS ?? Number(spec.settings.startTimeoutS);
}

/** How the supervisor's messages name a service, and the limit of its start that is in force. */
export function serviceWording({ target, startTimeoutS }: Pick<ClusterSpec, 'target' | 'startTimeoutS'>): {
  readonly noun: string;
  readonly timeoutName: string;
} {
  const timeoutName = startTimeoutS === undefined ? '--set startTimeoutS=N' : '--start-timeout';
  return { noun: traitsOf(target).noun, timeoutName };
}
