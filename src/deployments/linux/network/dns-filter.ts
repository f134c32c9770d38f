/**
 * Fails the DNS queries of a network namespace. They are intercepted on their way to port 53, whichever
 * resolver they are for, so no configuration changes and no resolver receives them.
 */
import type { DnsFailure } from '../../../core/cluster.ts';
import { PacketQueue, packetQueueError, type QueuedPacket } from './packet-queue.ts';
import { SYN, UDP, udpPacket } from './packets.ts';
import { NO_RULES, type RuleOwner, RuleSet, type Rules } from './rule-set.ts';
import { OWN_MARK } from './socket-relay.ts';

const RESPONSE_CODES = { servfail: 2, nxdomain: 3 } as const;
const HEADER_BYTES = 12;
/** After the name: its terminator, the type and the class. */
const QUESTION_END_BYTES = 5;
const [IS_RESPONSE, OPCODE_AND_RECURSION_DESIRED, RECURSION_AVAILABLE] = [0x80, 0x79, 0x80];

export class DnsFilter {
  readonly #rules: RuleSet;
  readonly #queue: PacketQueue;
  #failure: DnsFailure | undefined;
  #failed = 0;

  constructor(owner: RuleOwner) {
    this.#rules = new RuleSet('dns', owner);
    this.#queue = new PacketQueue(owner.id + 2, (packet) => this.#onQuery(packet));
  }

  async prepare(): Promise<void> {
    try {
      await this.#queue.open();
      await this.#rules.probe(this.#interception);
    } catch (error) {
      throw packetQueueError('DNS faults', error);
    }
  }

  async fail(failure: DnsFailure): Promise<void> {
    await this.#queue.open();
    this.#failure = failure;
    await this.#rules.replace(this.#interception);
  }

  /** Resolves to the number of queries that failed. */
  async heal(): Promise<number> {
    await this.#rules.replace(NO_RULES);
    this.#failure = undefined;
    const failed = this.#failed;
    this.#failed = 0;
    return failed;
  }

  async remove(): Promise<void> {
    await Promise.all([this.#rules.remove(), this.#queue.close()]);
  }

  get #interception(): Rules {
    const queries = ['udp', 'tcp'].map((protocol) => `-p ${protocol} --dport 53 ${this.#queue.action}`);
    // Docker translates the port of its resolver. A tracked response would collide with that translation.
    return { in: [], out: [`-p udp --sport 53 -m mark --mark ${OWN_MARK} -j CT --notrack`, ...queries] };
  }

  /** A query over TCP always times out. */
  #onQuery(packet: QueuedPacket): void {
    const { protocol, source, destination, flags, payload } = packet;
    if (this.#failure === undefined) {
      packet.accept();
      return;
    }
    packet.drop();
    if (payload.length > 0 || flags === SYN) this.#failed++;
    if (protocol !== UDP || this.#failure === 'timeout') return;
    const response = errorResponse(payload, RESPONSE_CODES[this.#failure]);
    if (response !== undefined) this.#queue.send(udpPacket(destination, source, response));
  }
}

/** The header and the question of the query, with a response code. Undefined if it has no question. */
export function errorResponse(query: Buffer, code: number): Buffer | undefined {
  let end = HEADER_BYTES;
  while (end < query.length && query[end] !== 0) end += 1 + query[end]!;
  if (end + QUESTION_END_BYTES > query.length) return undefined;
  const response = Buffer.from(query.subarray(0, end + QUESTION_END_BYTES));
  response[2] = IS_RESPONSE | (query[2]! & OPCODE_AND_RECURSION_DESIRED);
  response[3] = RECURSION_AVAILABLE | code;
  response.fill(0, 4, HEADER_BYTES).writeUInt16BE(1, 4);
  return response;
}
