/** Loads the compiled part of the tracer. Each function returns a negative errno if it fails. */

import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { withInstallAdvice } from '../../../core/install-advice.ts';
import type { Obstacle } from '../../program-runtime.ts';

/** A buffer stands for its address. */
export type Word = number | bigint | Uint8Array;

export interface Addon {
  /** Makes a system call in this process. */
  systemCall(number: number, ...words: readonly Word[]): number;
  /** Copies between a thread's memory and `bytes`, and returns the count. */
  copy(isWrite: 0 | 1, thread: number, address: number, bytes: Word, length: number): number;
  /** Passing an address is faster than passing its buffer, which the caller must keep. */
  addressOf(bytes: Uint8Array): number;
  /**
   * Sets the registers, makes a ptrace request, waits for the thread's next stop and gets its registers. 0
   * omits a part. Returns the wait status.
   */
  step(thread: number, request: number, signal: number, before: Word, after: Word): number;
  /** Starts a program as a traced child, which stops before its first instruction. */
  spawn(path: Buffer): number;
  view(address: number, length: number): ArrayBuffer;
  /** Makes this signal interrupt a wait, and have no other effect. */
  interruptOn(signal: number): number;
  /**
   * Makes a thread of this process enable its time stamp counter when it reads the counter, or forks. Returns
   * 0 if that is not possible.
   */
  guardCounter(): 0 | 1;
}

/** The build puts its binaries beside the compiled form of this file. */
const BUILT = import.meta.url.replace(/src(?=\/runtimes\/native\/tracer\/addon\.ts)/, 'dist/src');
const built = (name: string): string => fileURLToPath(new URL(name, BUILT));
const [ADDON, VDSO] = [built('tracer.node'), built('vdso.so')];

/** This is an object, so that a test can decide whether a machine has the tracer. */
export const tracerHost = {
  platform: (): string => `${process.platform} ${process.arch}`,
  isBuilt: (): boolean => existsSync(ADDON) && existsSync(VDSO),
};

export function tracerObstacle(): Obstacle | undefined {
  const platform = tracerHost.platform();
  if (platform !== 'linux x64')
    return { reason: `native programs are simulated only on Linux x86-64, and this is ${platform}` };
  if (tracerHost.isBuilt()) return undefined;
  return {
    toInstall: 'a C compiler (cc), and build faultline again',
    reason: 'this build lacks the tracer that native programs need',
  };
}

export function whyNoAddon(): string | undefined {
  const obstacle = tracerObstacle();
  return obstacle && withInstallAdvice(obstacle.toInstall, obstacle.reason);
}

/** Of faultline's sources, so it is the same for all installations of one version. */
export function buildDigest(): string {
  return readFileSync(built('sources.digest'), 'utf8');
}

export function loadAddon(): Addon {
  const module = { exports: {} };
  process.dlopen(module, ADDON);
  return module.exports as Addon;
}

export function vdsoImage(): Buffer {
  return readFileSync(VDSO);
}
