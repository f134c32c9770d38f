/**
 * The wall clock of a service, with proof that the service reads it. libfaketime reads its control file at
 * each call for the wall-clock time, so the file's access time tells whether there was one.
 */
import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../../core/node.ts';
import { findFaketime } from '../../linux/agent/faketime.ts';
import { NodeClock } from '../../linux/agent/node-clock.ts';
import type { ClockChange } from '../../linux/protocol.ts';
import { CLOCK_DIRECTORY, CLOCK_LIBRARY } from './service-agent-protocol.ts';

const READ_MS_MAX = 300;
const POLL_MS = 5;

export class WatchedClock {
  readonly #clock: NodeClock;
  /** The control file has a wrong time, which has not been seen to be read. */
  #isUnproven = false;
  /** Half of the time the control file then has the right time, so a late read proves nothing. */
  #isStrobing = false;
  #wasLoaded = false;

  private constructor(clock: NodeClock) {
    this.#clock = clock;
  }

  static async make(node: NodeId): Promise<WatchedClock> {
    writeFileSync(CLOCK_LIBRARY, withoutSharedMemory(readFileSync(findFaketime(node))));
    for (const program of ['env', 'date'])
      copyFileSync(join('/usr/bin', program), join(CLOCK_DIRECTORY, program));
    const clock = await NodeClock.make({ node, directory: CLOCK_DIRECTORY }, []);
    clock.wrap();
    return new WatchedClock(clock);
  }

  /** The library reads the file when it is loaded, even into a program that never calls it. */
  onStart(): void {
    this.#wasLoaded ||= wasRead();
    this.#isUnproven = false;
    this.#clock.wrap();
  }

  get isPreloaded(): boolean {
    return this.#wasLoaded || wasRead();
  }

  async change(change: ClockChange): Promise<boolean> {
    const isEarlierProven = this.#isUnproven && wasRead();
    this.#clock.change(change);
    const endMs = performance.now() + READ_MS_MAX;
    while (!wasRead() && performance.now() < endMs) await sleep(POLL_MS);
    const isProven = wasRead();
    this.#isStrobing ||= 'periodMs' in change;
    this.#isUnproven = !isProven && !this.#isStrobing;
    this.#clock.swing();
    return isProven || isEarlierProven;
  }

  reset(): boolean {
    const isProven = this.#isUnproven && wasRead();
    this.#isUnproven = false;
    this.#isStrobing = false;
    this.#clock.reset();
    return isProven;
  }
}

/**
 * libfaketime 0.9.10 makes a semaphore that only its user can open, and exits in a program that an entry
 * point starts as another user. No setting turns that off, but it does without one whose name is invalid.
 */
function withoutSharedMemory(library: Buffer): Buffer {
  return Buffer.from(library.toString('latin1').replace('/faketime_sem_%ld', '/faketime/sem_%ld'), 'latin1');
}

/** Each change makes a new file. */
function wasRead(): boolean {
  const { atimeNs, ctimeNs } = statSync(join(CLOCK_DIRECTORY, 'clock'), { bigint: true });
  return atimeNs > ctimeNs;
}
