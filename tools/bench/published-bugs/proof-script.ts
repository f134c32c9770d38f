/** Runs the stand-alone script that shows a server's bug without faultline, on both versions. */
import path from 'node:path';
import { execa } from 'execa';
import { SERVER_CASES, type ServerCase, type Version } from './case.ts';
import type { Measurement } from './counting.ts';
import { installedServer } from './install-server.ts';

const TIMEOUT_MS = 120_000;

/** What `prove` of `server-cases/prove.mjs` prints. */
interface Proof {
  readonly hasBug: boolean;
  readonly evidence: string;
}

export function proofScript({ name }: ServerCase): string {
  return path.join(SERVER_CASES, name, 'proof.mjs');
}

/** A script that could not set up its experiment exits with an error, which is no result of either kind. */
async function proof(bug: ServerCase, version: Version): Promise<Proof> {
  const { env, args } = await installedServer(bug, version);
  const { stdout } = await execa('node', [proofScript(bug), ...args], { env, timeout: TIMEOUT_MS });
  return JSON.parse(stdout);
}

export async function measureProofScript(bug: ServerCase): Promise<Measurement> {
  const affected = await proof(bug, 'affected');
  const fixed = bug.fixed && (await proof(bug, 'fixed'));
  return {
    figures: { isReached: Number(affected.hasBug), isFixValid: Number(fixed?.hasBug === false) },
    notes: [`affected: ${affected.evidence}`, `fixed: ${fixed?.evidence ?? 'not available'}`],
  };
}
