/** A deployment declares its capabilities, but only a start shows whether the nodes' machines have them. */
import type { Capability } from '../core/cluster.ts';
import { FaultlineError } from '../core/errors.ts';
import { LINK_CAPABILITIES } from '../deployments/linux/links/protocol.ts';
import { IPV4_CAPABILITIES } from '../deployments/linux/network/protocol.ts';

const BY_ERROR_CODE: ReadonlyMap<string, readonly Capability[]> = new Map([
  ['no-interception', LINK_CAPABILITIES],
  ['no-ipv6-faults', IPV4_CAPABILITIES],
  ['no-packet-queue', ['net.reset', 'net.drop', 'net.dns']],
]);

/** The capabilities whose absence the error of a run shows. Empty for any other error. */
export function lackingCapabilities(error: unknown): readonly Capability[] {
  return (error instanceof FaultlineError && BY_ERROR_CODE.get(error.code)) || [];
}
