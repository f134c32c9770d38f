/** `prctl`: the settings of a process and of its threads. */

import { Errno } from '../../../sim/kernel/errno.ts';
import { SIG } from '../abi/constants.ts';
import { cString, ints, padded } from '../abi/words.ts';
import type { Handlers, Outcome } from '../guest/outcome.ts';
import type { GuestProcess } from '../guest/process.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { controlCredentials } from './credentials.ts';

const PR = {
  ...{ SET_PDEATHSIG: 1, GET_PDEATHSIG: 2, SET_NAME: 15, GET_NAME: 16, GET_SECCOMP: 21 },
  ...{ SET_CHILD_SUBREAPER: 36, GET_CHILD_SUBREAPER: 37 },
} as const;
/** Allocators try it on their mappings, and many kernels are built without it. */
const PR_SET_VMA = 0x53564d41;
const NAME_BYTES = 16;
/** These settings are stored, and have no effect. */
const STORED = [
  { name: 'dumpable', set: 4, get: 3, initial: 1 },
  { name: 'timerSlack', set: 29, get: 30, initial: 50_000 },
  { name: 'noHugePages', set: 41, get: 42, initial: 0 },
] as const;

function exchangeStored({ settings }: GuestProcess, option: number, value: number): Outcome {
  const stored = STORED.find(({ set, get }) => option === set || option === get);
  if (option === PR_SET_VMA) return new Errno('EINVAL');
  if (stored === undefined) return new Refused('EINVAL', `option ${option}`);
  if (option === stored.get) return settings.get(stored.name) ?? stored.initial;
  if (stored.name === 'dumpable' && value !== 0 && value !== 1) return new Errno('EINVAL');
  settings.set(stored.name, value | 0);
  return 0;
}

function control(thread: Thread, option: number, value: number, more: number): Outcome {
  const { process, memory } = thread;
  switch (option | 0) {
    case PR.SET_PDEATHSIG:
      if (value >>> 0 > SIG.MAX) return new Errno('EINVAL');
      process.orphanSignal = value | 0;
      return 0;
    case PR.GET_PDEATHSIG:
      return memory.write(value, ints(process.orphanSignal));
    case PR.SET_NAME:
      return thread.rename(memory.string(value));
    case PR.GET_NAME:
      return memory.write(value, padded(NAME_BYTES, cString(thread.name)));
    case PR.SET_CHILD_SUBREAPER:
      process.adoptsOrphans = value !== 0;
      return 0;
    case PR.GET_CHILD_SUBREAPER:
      return memory.write(value, ints(process.adoptsOrphans ? 1 : 0));
    case PR.GET_SECCOMP:
      return 0;
    default:
      return (
        controlCredentials(thread, option | 0, value, more) ?? exchangeStored(process, option | 0, value)
      );
  }
}

export const SETTING_CALLS: Handlers = { prctl: control };
