/** The result of an `ioctl` request that is not simulated. */
import { Errno } from '../../../sim/kernel/errno.ts';
import { Refused } from '../guest/refusals.ts';

/** The types of request for terminals, block devices and btrfs. Linux fails them on other files too. */
const FAILING_TYPES = [0x54, 0x12, 0x94];

export function unknownRequest(request: number): Errno {
  if (FAILING_TYPES.includes((request >> 8) & 0xff)) return new Errno('ENOTTY');
  return new Refused('ENOTTY', `request 0x${(request >>> 0).toString(16)}`);
}
