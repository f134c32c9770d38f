/** The requests of `ioctl` that describe network interfaces. Any socket takes them. */

import { fail } from '../../../sim/kernel/errno.ts';
import { ints, padded } from '../abi/words.ts';
import { FAMILY } from '../descriptions/socket.ts';
import { interfacesOf, type NetworkInterface } from '../guest/interfaces.ts';
import type { Outcome } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';
import { unknownRequest } from './unknown-request.ts';

const SIOCGIF = {
  ...{ NAME: 0x8910, CONF: 0x8912, FLAGS: 0x8913, ADDR: 0x8915, BRDADDR: 0x8919, NETMASK: 0x891b },
  ...{ MTU: 0x8921, HWADDR: 0x8927, INDEX: 0x8933 },
} as const;
/** A `struct ifreq` is a name and a value. */
const REQUEST = { nameBytes: 16, bytes: 40 } as const;
const ADDRESS_BYTES = 16;

function inet(address: number): Buffer {
  const bytes = padded(ADDRESS_BYTES, ints(FAMILY.INET));
  bytes.writeInt32BE(address, 4);
  return bytes;
}

const addressOf = ({ ipv4 }: NetworkInterface): number => ipv4.bytes.readInt32BE();
const maskOf = ({ ipv4 }: NetworkInterface): number => -1 << (32 - ipv4.prefixBits);
const nameOf = ({ name }: NetworkInterface): Buffer => padded(REQUEST.nameBytes, Buffer.from(name));

const VALUES: Readonly<Record<number, (each: NetworkInterface) => Buffer>> = {
  [SIOCGIF.FLAGS]: ({ flags }) => ints(flags).subarray(0, 2),
  [SIOCGIF.ADDR]: (each) => inet(addressOf(each)),
  [SIOCGIF.BRDADDR]: (each) => inet(each.isLoopback ? 0 : addressOf(each) | ~maskOf(each)),
  [SIOCGIF.NETMASK]: (each) => inet(maskOf(each)),
  [SIOCGIF.MTU]: ({ mtu }) => ints(mtu),
  [SIOCGIF.HWADDR]: (each) => Buffer.concat([ints(each.hardwareType).subarray(0, 2), each.hardwareAddress]),
  [SIOCGIF.INDEX]: ({ index }) => ints(index),
};

/** `at` is a `struct ifconf`. Without a buffer, it gets only the length. */
function list({ memory }: Thread, all: readonly NetworkInterface[], at: number): void {
  const result = memory.long(at + 8);
  const records = all
    .slice(0, result === 0 ? all.length : Math.max(0, memory.int(at) / REQUEST.bytes))
    .map((each) => padded(REQUEST.bytes, nameOf(each), inet(addressOf(each))));
  memory.writeOptional(result, Buffer.concat(records));
  memory.write(at, ints(records.length * REQUEST.bytes));
}

export function describeInterface(thread: Thread, request: number, at: number): Outcome {
  const { memory, process } = thread;
  const all = interfacesOf(process.machine.stack);
  if (request === SIOCGIF.CONF) return list(thread, all, at);
  if (request === SIOCGIF.NAME) {
    const index = memory.int(at + REQUEST.nameBytes);
    return memory.write(at, nameOf(all.find((each) => each.index === index) ?? fail('ENODEV')));
  }
  const valueFor = VALUES[request];
  if (valueFor === undefined) return unknownRequest(request);
  const [name] = memory.read(at, REQUEST.nameBytes).toString().split('\0');
  const found = all.find((each) => each.name === name) ?? fail('ENODEV');
  return memory.write(at + REQUEST.nameBytes, valueFor(found));
}
