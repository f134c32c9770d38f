/** Resource vectors (CPU, memory, slots) for job requests, worker capacities and tenant quotas. */
import { type Codec, wire } from '../../../src/index.ts';

/** `cpu` is in millicores and `memory` in MiB. Each job takes one of the `slots`. */
export interface Resources {
  readonly cpu: number;
  readonly memory: number;
  readonly slots: number;
}

export const ZERO_SIZE: Resources = { cpu: 0, memory: 0, slots: 0 };
export const UNLIMITED: Resources = {
  cpu: Number.MAX_SAFE_INTEGER,
  memory: Number.MAX_SAFE_INTEGER,
  slots: Number.MAX_SAFE_INTEGER,
};

export const size: Codec<Resources> = wire.record<Resources>({
  cpu: wire.uint,
  memory: wire.uint,
  slots: wire.uint,
});

export function plus(a: Resources, b: Resources): Resources {
  return { cpu: a.cpu + b.cpu, memory: a.memory + b.memory, slots: a.slots + b.slots };
}

export function minus(a: Resources, b: Resources): Resources {
  return { cpu: a.cpu - b.cpu, memory: a.memory - b.memory, slots: a.slots - b.slots };
}

/** Whether `used` plus `more` fits within `all`. */
export function fits(all: Resources, used: Resources, more: Resources): boolean {
  return (
    used.cpu + more.cpu <= all.cpu &&
    used.memory + more.memory <= all.memory &&
    used.slots + more.slots <= all.slots
  );
}

/**
 * The dominant share: the largest fraction of any resource in `all` that `used` takes (Ghodsi et al.,
 * "Dominant Resource Fairness", NSDI 2011, section 4).
 */
export function dominantShare(used: Resources, all: Resources): number {
  return Math.max(part(used.cpu, all.cpu), part(used.memory, all.memory), part(used.slots, all.slots));
}

function part(used: number, all: number): number {
  return all === 0 ? 0 : used / all;
}
