/**
 * Holds the first packet of each connection to an address that is not the run's, until the control process
 * has allowed or blocked it. Traffic within the run never leaves the kernel.
 *
 * This is no fault, so nothing heals it: the rules last as long as the network namespace. They are in the
 * table `security`, which comes after the rules of faults and after a container's own firewall and NAT.
 */
import { isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import { runCommand } from '../agent/run-command.ts';
import { PacketQueue, type QueuedPacket, SKIP_OWN_PACKETS } from './packet-queue.ts';
import { refusalPacket, TCP, UDP } from './packets.ts';
import type { Contact, EgressRules } from './protocol.ts';

const CHAIN = 'FAULTLINE-EGRESS';
/** The queues of faults in a sidecar start at 7000. */
const QUEUE = 6999;
/** A decision expires, because its address may pass to another owner. */
const DECISION_MS = 1000;
/** Bounds the memory while a decision is pending, as for a stream of datagrams. */
const HELD_PACKETS_MAX = 1000;
const IPV6_HEADER_BYTES = 40;

const FAMILIES = [
  { version: 4, program: 'iptables-restore', local: ['127.0.0.0/8', '224.0.0.0/4', '255.255.255.255'] },
  { version: 6, program: 'ip6tables-restore', local: ['::1', 'ff00::/8'] },
] as const;

export class EgressFilter {
  readonly #queue = new PacketQueue(QUEUE, (packet) => this.#onPacket(packet));
  readonly #onContact: (contact: Contact) => void;
  /** Both maps have the contact's JSON as their key. */
  readonly #held = new Map<string, QueuedPacket[]>();
  readonly #decisions = new Map<string, boolean>();
  readonly #attachedVersions = new Set<number>();

  /** `decide` must follow each call of `onContact`. */
  constructor(onContact: (contact: Contact) => void) {
    this.#onContact = onContact;
  }

  /** Replaces the rules atomically. Throws a `FaultlineError` if the kernel does not support them. */
  async apply({ inside, mayBlock }: EgressRules): Promise<void> {
    await this.#queue.open();
    // Without the bypass, the kernel drops these packets once the agent is gone.
    const hold = mayBlock ? `-j NFQUEUE --queue-num ${QUEUE}` : this.#queue.action;
    for (const { version, program, local } of FAMILIES) {
      if (version === 6 && !hasRoutableIpv6()) continue;
      const exempt = [...local, ...inside.filter((address) => isIP(address) === version)];
      const rules = [
        '-p tcp ! --syn -j RETURN',
        '-o lo -j RETURN',
        SKIP_OWN_PACKETS,
        ...['udp', 'tcp'].map((protocol) => `-p ${protocol} --dport 53 -j RETURN`),
        ...exempt.map((address) => `-d ${address} -j RETURN`),
        `-p tcp ${hold}`,
        `-m conntrack --ctstate NEW ${hold}`,
      ];
      const lines = [
        `:${CHAIN} - [0:0]`,
        ...(this.#attachedVersions.has(version) ? [] : [`-A OUTPUT -j ${CHAIN}`]),
        ...rules.map((rule) => `-A ${CHAIN} ${rule}`),
      ];
      const input = `*security\n${lines.join('\n')}\nCOMMIT\n`;
      await runCommand([program, '-w', '10', '--noflush'], { input });
      this.#attachedVersions.add(version);
    }
  }

  decide(contact: Contact, isAllowed: boolean): void {
    const key = JSON.stringify(contact);
    for (const packet of this.#held.get(key) ?? []) this.#release(packet, isAllowed);
    this.#held.delete(key);
    this.#decisions.set(key, isAllowed);
    setTimeout(() => this.#decisions.delete(key), DECISION_MS).unref();
  }

  #onPacket(packet: QueuedPacket): void {
    const contact = isIpv6(packet)
      ? ipv6Contact(packet.bytes)
      : { ...packet.destination, protocol: packet.protocol };
    const key = JSON.stringify(contact);
    const [isAllowed, held] = [this.#decisions.get(key), this.#held.get(key)];
    if (isAllowed !== undefined) this.#release(packet, isAllowed);
    else if (held === undefined) {
      this.#held.set(key, [packet]);
      this.#onContact(contact);
    } else if (held.length < HELD_PACKETS_MAX) held.push(packet);
    else packet.drop();
  }

  /** A refusal spares the program its timeout. The queue can send only IPv4 packets. */
  #release(packet: QueuedPacket, isAllowed: boolean): void {
    if (isAllowed) {
      packet.accept();
      return;
    }
    packet.drop();
    if (!isIpv6(packet) && packet.protocol === TCP) this.#queue.send(refusalPacket(packet));
  }
}

function hasRoutableIpv6(): boolean {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return addresses.some(({ family, internal, scopeid }) => family === 'IPv6' && !internal && !scopeid);
}

function isIpv6({ bytes }: QueuedPacket): boolean {
  return bytes[0]! >> 4 === 6;
}

function ipv6Contact(bytes: Buffer): Contact {
  const protocol = bytes[6]!;
  const groups = bytes.toString('hex', 24, IPV6_HEADER_BYTES).match(/.{4}/g)!;
  const { address } = new SocketAddress({ address: groups.join(':'), family: 'ipv6' });
  const hasPort = (protocol === TCP || protocol === UDP) && bytes.length >= IPV6_HEADER_BYTES + 4;
  return { address, port: hasPort ? bytes.readUInt16BE(IPV6_HEADER_BYTES + 2) : 0, protocol };
}
