/**
 * The program of one node: a group that agrees on a state, and what clients ask of it. Whoever leads
 * answers a command when it is applied, also one that an earlier leader took in: its client may still wait.
 */
import { type Env, type NodeId, type NodeProgram, Writer } from '../../src/index.ts';
import { readChange, writeMembersSince, writeOutcome } from './admin.ts';
import { Copies } from './backup/copies.ts';
import { readCopyRequest } from './backup/copy-messages.ts';
import { Replaceable } from './backup/replaceable.ts';
import type { RaftConfig } from './consensus/config.ts';
import type { GroupOptions, GroupOwner } from './consensus/core.ts';
import { RaftGroup } from './consensus/group.ts';
import type { ChangeOutcome } from './consensus/membership.ts';
import type { Message, Reply, Request } from './messages.ts';
import { SessionMachine, writeRequest } from './session-machine.ts';
import type { SessionRequest } from './sessions.ts';
import { configOf } from './settings.ts';
import type { StateMachine } from './state-machine.ts';

/** Client sessions kept; beyond that the least recently active one is forgotten. */
const SESSIONS_MAX = 4096;
const NO_BODY = new Uint8Array(0);

/** Makes the parts of a node; the deliberate bugs put others in their place. */
export interface Parts {
  group(env: Env<Message>, options: GroupOptions): RaftGroup;
  /** Puts sessions around the state machine. */
  machine(state: StateMachine): SessionMachine;
}

export const PARTS: Parts = {
  group: (env, options) => new RaftGroup(env, options),
  machine: (state) => new SessionMachine(state, SESSIONS_MAX),
};

export interface ServerOptions extends Pick<GroupOptions, 'founders' | 'mayBelong'> {
  /** What the group agrees on. */
  readonly state: StateMachine;
  readonly parts?: Parts;
  /** Left out: as the settings say. */
  readonly config?: RaftConfig;
}

export class RaftServer implements NodeProgram<Message>, GroupOwner {
  readonly group: RaftGroup;
  readonly #env: Env<Message>;
  readonly #machine: SessionMachine;
  readonly #config: RaftConfig;
  readonly #copies: Copies;
  readonly #writer = new Writer();
  /** Commands that this node has proposed by itself. */

  constructor(env: Env<Message>, options: ServerOptions) {
    const { state, parts = PARTS, config = configOf(env.settings), ...members } = options;
    this.#env = env;
    this.#config = config;
    this.#machine = parts.machine(new Replaceable(state));
    this.group = parts.group(env, { ...members, machine: this.#machine, config, owner: this });
    this.#copies = new Copies(env, this.group);
  }

  onStart(): void {
    this.group.onStart();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'request') this.#onRequest(from, message);
    else if (message.kind !== 'reply' && this.group.mayBelong(from)) this.group.onMessage(from, message);
  }

  onTurnEnd(): void {
    this.group.flush();
  }

  // ---- requests ---------------------------------------------------------------------------------

  #onRequest(from: NodeId, request: Request): void {
    if (!this.group.isAwake) return;
    if (request.f === 'copy') this.#onCopy(from, request);
    else if (request.f === 'watch') this.#onWatch(from, request);
    else if (!this.group.isLeader) this.#refuse(from, request, 'not-leader');
    else if (request.f === 'query') this.#onQuery(from, request);
    else if (request.f === 'command') this.#onCommand(from, request);
    else if (request.f === 'members') this.#onMembers(from, request);
    else this.#onChange(from, request);
  }

  #onQuery(from: NodeId, request: Request): void {
    this.group.read((isReadable) => {
      if (isReadable) this.#reply(from, request, { status: 'ok', body: this.#machine.query(request.body) });
      else this.#refuse(from, request, 'not-leader');
    });
  }

  #onCommand(from: NodeId, request: Request): void {
    const known = this.#machine.answerTo(request);
    if (known !== null) this.#reply(from, request, { status: 'ok', body: known });
    else if (this.group.isHandingOver || this.group.pendingCount >= this.#config.pendingEntries)
      this.#refuse(from, request, 'busy');
    else {
      writeRequest(request, this.#writer.clear());
      this.group.propose(this.#writer.raw(request.body).bytesCopy());
    }
  }

  /** Proposes a command of the node itself. It may get lost, and nobody waits for an answer. */
  protected propose(command: Uint8Array): void {
    // Born at the end of the log, so each is younger than all before it. What is applied goes back with a
    // restart: what a node proposed before it had caught up again was taken for an old copy.
    const born = this.group.lastApplied + this.group.pendingCount;
    const own = { session: `${this.#env.id}.own`, born, sequence: 1 };
    writeRequest(own, this.#writer.clear());
    this.group.propose(this.#writer.raw(command).bytesCopy());
  }

  #onMembers(from: NodeId, request: Request): void {
    this.group.read((isReadable) => {
      const settled = this.group.settledMembers();
      if (!isReadable) this.#refuse(from, request, 'not-leader');
      else if (settled === null) this.#refuse(from, request, 'busy');
      else this.#reply(from, request, { status: 'ok', body: writeMembersSince(settled) });
    });
  }

  #onChange(from: NodeId, request: Request): void {
    const { node, since } = readChange(request.body);
    const answer = (outcome: ChangeOutcome) => {
      if (outcome === 'busy') this.#refuse(from, request, 'busy');
      else if (outcome === 'deposed') this.#refuse(from, request, 'not-leader');
      else this.#reply(from, request, { status: 'ok', body: writeOutcome(outcome) });
    };
    if (request.f !== 'lead') this.group.changeMember({ node, since, joins: request.f === 'join' }, answer);
    else if (node === this.#env.id) answer('done');
    else answer(this.group.handOver(node) ? 'busy' : 'impossible');
  }

  #onCopy(from: NodeId, request: Request): void {
    this.#copies.read(request.session, readCopyRequest(request.body), (body) =>
      this.#reply(from, request, { status: 'ok', body }),
    );
  }

  #onWatch(from: NodeId, request: Request): void {
    this.watch(request.body, (body) => {
      if (body === null) this.#refuse(from, request, 'not-leader');
      else this.#reply(from, request, { status: 'ok', body });
    });
  }

  /** Answers as soon as there is something to say, or after a while; null: somebody else should be asked. */
  protected watch(question: Uint8Array, answer: (body: Uint8Array | null) => void): void {
    answer(this.group.leaderId === '' ? null : this.#machine.query(question));
  }

  onApplied(_command: Uint8Array, body: Uint8Array): void {
    const { request, fate } = this.#machine;
    if (!this.group.isLeader || fate === 'stale') return;
    const status = fate === 'expired' ? 'session-expired' : 'ok';
    this.#reply(addressOf(request.session), request, { status, body });
  }

  /** Those whose commands are under way ask again, or are answered by the next leader. */
  onDeposed(): void {}

  /** Turns an attempt away unread. */
  #refuse(to: NodeId, request: Request, status: 'not-leader' | 'busy'): void {
    this.#reply(to, request, { status, body: NO_BODY }, request.attempt);
  }

  /** An answer serves all attempts, a refusal only the one that is refused. */
  #reply(
    to: NodeId,
    { session, sequence, born }: SessionRequest,
    { status, body }: Pick<Reply, 'status' | 'body'>,
    attempt = 0,
  ): void {
    const { leaderId: leader, lastApplied: index } = this.group;
    this.#env.send(to, { kind: 'reply', status, session, sequence, attempt, leader, index, born, body });
  }

  // ---- what others may know ---------------------------------------------------------------------

  role(): string {
    return this.group.role();
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return { ...this.group.status(), sessions: this.#machine.sessionCount };
  }
}

function addressOf(session: string): NodeId {
  const dot = session.indexOf('.');
  return dot < 0 ? session : session.slice(0, dot);
}
