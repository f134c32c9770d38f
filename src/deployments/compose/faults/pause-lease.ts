/**
 * The lease of pauses and limits, which no sidecar can end. A process on the control machine does it when
 * the control process stops renewing the lease. It has its own session, and Ctrl-Z does not stop it.
 */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { HostConfig } from 'dockerode';
import { compiledPath } from '../../linux/paths.ts';
import { LEASE_RENEWAL_MS } from '../../linux/protocol.ts';

const PROGRAM = compiledPath(fileURLToPath(new URL('./pause-lease-process.ts', import.meta.url)));

/** By container name, the update that restores its own limits. */
export type OwnLimits = Readonly<Record<string, HostConfig>>;

/** Returns the function that ends it. The process also exits when the control process dies. */
export function holdPauseLease(run: string, limits: OwnLimits = {}): () => void {
  const child = spawn(process.execPath, [PROGRAM, run, JSON.stringify(limits)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  child.stdin.on('error', () => {});
  const renewal = setInterval(() => child.stdin.write('\n'), LEASE_RENEWAL_MS).unref();
  return () => {
    clearInterval(renewal);
    child.stdin.end();
  };
}
