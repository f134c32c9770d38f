/** The member program in a pod, on any Kubernetes: a node of the `raft` target behind key authentication. */
import type { Env } from '../../src/index.ts';
import { StoreServer } from '../raft/system.ts';
import type { Keys } from './keys.ts';
import { isMemberName, type Report } from './members.ts';
import type { Message, PodMessage } from './messages.ts';
import { podEnv, rejectRequest } from './pod-network.ts';

/** Grace period for leadership transfer at shutdown. */
const GRACE_MS = 500;
const POLL_MS = 20;

export interface MemberOptions {
  readonly name: string;
  readonly founders: readonly string[];
  /** Returns the current keys. */
  keys(): Keys;
}

export class MemberProgram {
  readonly #env: Env<Message>;
  readonly #options: MemberOptions;
  readonly #server: StoreServer;

  /** The nodes of `env` are the members' address slots, and its disk is the volume. */
  constructor(env: Env<Message>, options: MemberOptions) {
    const { name, founders, keys } = options;
    this.#env = env;
    this.#options = options;
    const keyFor = (to: string) => (isMemberName(to) ? keys().shown : '');
    this.#server = new StoreServer(podEnv(env, { id: name, keyFor }), {
      bootstrapVoters: founders,
      isAllowedMember: isMemberName,
    });
    this.#server.onStart();
  }

  /**
   * A client request is for whichever member has the slot; a peer message is only for the member that it
   * names.
   */
  onMessage(sent: PodMessage): void {
    const { from, to, key, message } = sent;
    const { accepted, isOpen } = this.#options.keys();
    const isKnown = accepted.includes(key);
    const isAuthorized =
      message.kind === 'request' ? isKnown || isOpen : isKnown && to === this.#options.name;
    if (isAuthorized) this.#server.onMessage(from, message);
    else rejectRequest(this.#env, sent, '');
  }

  endTurn(): void {
    this.#server.onTurnEnd();
  }

  /** Ready means that it is a voter and knows the leader. */
  get isReady(): boolean {
    const { leaderId, membership } = this.#server.group;
    return leaderId !== '' && membership.voters.includes(this.#options.name);
  }

  report(): Report {
    const { group } = this.#server;
    const { stage } = this.#options.keys();
    if (!group.isLeader) return { stage, term: 0, voters: [] };
    return { stage, term: Number(group.status().term), voters: group.membership.voters };
  }

  /** Calls back when it is safe to stop. A leader first transfers leadership. */
  resign(done: () => void): void {
    const untilMs = this.#env.monotonic() + GRACE_MS;
    const { group } = this.#server;
    const poll = () => {
      const shouldWait = group.isLeader && this.#env.monotonic() < untilMs;
      if (shouldWait && (group.isTransferringLeadership || group.transferLeadership()))
        this.#env.after(POLL_MS, poll);
      else done();
    };
    this.#env.after(0, poll);
  }
}
