/** Tells a failure that rested on a former rule of the simulated disk from one that has been fixed. */
import { DISK_MODEL } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';

export const FORMER_DISK_NOTE: string =
  'the failure still shows under the disk rules of faultline 0.2.0 and earlier, such as writes torn inside ' +
  'a sector, so it rested on a rule that has been corrected and was not fixed';

export function hasFormerDisk({ diskModel }: { readonly diskModel?: number }): boolean {
  return diskModel !== DISK_MODEL;
}

export function onFormerDisk<T extends { readonly scenario: Scenario }>(known: T): T {
  const { scenario } = known;
  return { ...known, scenario: { ...scenario, whatIf: { ...scenario.whatIf, formerDisk: true } } };
}
