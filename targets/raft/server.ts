/**
 * The Raft server: a group plus the handling of client requests. The leader replies when a command is
 * applied, even if an earlier leader proposed it, because the client may still be waiting.
 */
import { type Env, hash3, hashBytes, type NodeId, type NodeProgram, Writer } from '../../src/index.ts';
import { readChange, writeMembersSince, writeOutcome } from './admin.ts';
import { BackupServer } from './backup/backup-server.ts';
import { readCopyRequest } from './backup/copy-messages.ts';
import { Replaceable } from './backup/replaceable.ts';
import { ArchiveServer } from './backup/scheduled/archive-messages.ts';
import { Inventory } from './backup/scheduled/inventory.ts';
import type { RaftConfig } from './consensus/config.ts';
import type { GroupOptions, GroupOwner } from './consensus/core.ts';
import { RaftGroup } from './consensus/group.ts';
import type { ChangeOutcome } from './consensus/membership.ts';
import type { Message, Reply, Request } from './messages.ts';
import { SessionMachine, writeRequest } from './session-machine.ts';
import type { SessionRequest } from './sessions.ts';
import { configOf, sessionsMaxOf } from './settings.ts';
import type { StateMachine } from './state-machine.ts';

const NO_BODY = new Uint8Array(0);

/** Factories for the parts of a server. Planted bugs substitute their own. */
export interface Parts {
  group(env: Env<Message>, options: GroupOptions): RaftGroup;
  /** Wraps the state machine with client sessions. */
  machine(state: StateMachine, sessionsMax: number): SessionMachine;
}

export const PARTS: Parts = {
  group: (env, options) => new RaftGroup(env, options),
  machine: (state, sessionsMax) => new SessionMachine(state, sessionsMax),
};

export interface ServerOptions extends Pick<GroupOptions, 'bootstrapVoters' | 'isAllowedMember'> {
  /** The replicated state machine. */
  readonly state: StateMachine;
  readonly parts?: Parts;
  /** Defaults to the configuration derived from `env.settings`. */
  readonly config?: RaftConfig;
}

export class RaftServer implements NodeProgram<Message>, GroupOwner {
  readonly group: RaftGroup;
  /** The scheduled backups on this node's disk. */
  protected readonly inventory: Inventory;
  readonly #archive: ArchiveServer;
  readonly #env: Env<Message>;
  readonly #machine: SessionMachine;
  readonly #config: RaftConfig;
  readonly #backups: BackupServer;
  readonly #writer = new Writer();

  constructor(env: Env<Message>, options: ServerOptions) {
    const { state, parts = PARTS, config = configOf(env.settings), ...members } = options;
    this.#env = env;
    this.#config = config;
    this.#machine = parts.machine(new Replaceable(state), sessionsMaxOf(env.settings));
    this.group = parts.group(env, { ...members, machine: this.#machine, config, owner: this });
    this.#backups = new BackupServer(env, this.group);
    this.inventory = new Inventory(env);
    this.#archive = new ArchiveServer(env.disk, this.inventory);
  }

  onStart(): void {
    this.group.onStart();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'request') this.#onRequest(from, message);
    else if (message.kind !== 'reply' && this.group.isAllowedMember(from))
      this.group.onMessage(from, message);
  }

  onTurnEnd(): void {
    this.group.flush();
  }

  // ---- requests ---------------------------------------------------------------------------------

  #onRequest(from: NodeId, request: Request): void {
    // Backups are needed most when the group has stopped.
    if (request.f === 'archive') this.#onArchive(from, request);
    else if (!this.group.isRunning) return;
    else if (request.f === 'copy') this.#onCopy(from, request);
    else if (request.f === 'watch') this.#onWatch(from, request);
    else if (!this.group.isLeader) this.#reject(from, request, 'not-leader');
    else if (request.f === 'query') this.#onQuery(from, request);
    else if (request.f === 'command') this.#onCommand(from, request);
    else if (request.f === 'members') this.#onMembers(from, request);
    else this.#onChange(from, request);
  }

  #onQuery(from: NodeId, request: Request): void {
    this.group.read((isReadable) => {
      if (isReadable) this.#reply(from, request, { status: 'ok', body: this.#machine.query(request.body) });
      else this.#reject(from, request, 'not-leader');
    });
  }

  #onCommand(from: NodeId, request: Request): void {
    const cached = this.#machine.responseTo(request);
    if (cached !== null) this.#reply(from, request, { status: 'ok', body: cached });
    else if (this.group.isTransferringLeadership || this.group.pendingCount >= this.#config.pendingEntries)
      this.#reject(from, request, 'busy');
    else {
      writeRequest(request, this.#writer.clear());
      this.group.propose(this.#writer.raw(request.body).bytesCopy());
    }
  }

  /** Proposes a command on behalf of the node itself. It may be lost, and has no reply. */
  protected propose(command: Uint8Array): void {
    // Start a new session at the end of the log, so that it is newer than all earlier ones. The applied index
    // would not do: it moves back on restart, and the proposal would be dropped as stale.
    const startIndex = this.group.lastApplied + this.group.pendingCount;
    const request = { session: `${this.#env.id}.own`, startIndex: startIndex, sequence: 1 };
    writeRequest(request, this.#writer.clear());
    this.group.propose(this.#writer.raw(command).bytesCopy());
  }

  #onMembers(from: NodeId, request: Request): void {
    this.group.read((isReadable) => {
      const stable = this.group.stableMembers();
      if (!isReadable) this.#reject(from, request, 'not-leader');
      else if (stable === null) this.#reject(from, request, 'busy');
      else this.#reply(from, request, { status: 'ok', body: writeMembersSince(stable) });
    });
  }

  #onChange(from: NodeId, request: Request): void {
    const { node, since } = readChange(request.body);
    const response = (outcome: ChangeOutcome) => {
      if (outcome === 'busy') this.#reject(from, request, 'busy');
      else if (outcome === 'deposed') this.#reject(from, request, 'not-leader');
      else this.#reply(from, request, { status: 'ok', body: writeOutcome(outcome) });
    };
    if (request.f !== 'lead') this.group.changeMember({ node, since, joins: request.f === 'join' }, response);
    else if (node === this.#env.id) response('done');
    else response(this.group.transferLeadership(node) ? 'busy' : 'impossible');
  }

  #onCopy(from: NodeId, request: Request): void {
    this.#backups.read(request.session, readCopyRequest(request.body), (body) =>
      this.#reply(from, request, { status: 'ok', body }),
    );
  }

  #onArchive(from: NodeId, request: Request): void {
    this.#archive.serve(request.body, (body) => this.#reply(from, request, { status: 'ok', body }));
  }

  #onWatch(from: NodeId, request: Request): void {
    this.watch(request.body, (body) => {
      if (body === null) this.#reject(from, request, 'not-leader');
      else this.#reply(from, request, { status: 'ok', body });
    });
  }

  /** Responds when there are events or the long poll times out. Null tells the client to try another node. */
  protected watch(query: Uint8Array, response: (body: Uint8Array | null) => void): void {
    response(this.group.leaderId === '' ? null : this.#machine.query(query));
  }

  onApplied(_command: Uint8Array, body: Uint8Array): void {
    const { request, outcome } = this.#machine;
    if (!this.group.isLeader || outcome === 'stale') return;
    const status = outcome === 'expired' ? 'session-expired' : 'ok';
    this.#reply(addressOf(request.session), request, { status, body });
  }

  /** Clients with pending commands either retry or get their reply from the next leader. */
  onLeadershipLost(): void {}

  /** Rejects an attempt without executing it. */
  #reject(to: NodeId, request: Request, status: 'not-leader' | 'busy'): void {
    this.#reply(to, request, { status, body: NO_BODY }, request.attempt);
  }

  /** A response is valid for all attempts, but a rejection only for the attempt that it names. */
  #reply(
    to: NodeId,
    { session, sequence, startIndex }: SessionRequest,
    { status, body }: Pick<Reply, 'status' | 'body'>,
    attempt = 0,
  ): void {
    const { leaderId: leader, lastApplied: index } = this.group;
    this.#env.send(to, {
      kind: 'reply',
      status,
      session,
      sequence,
      attempt,
      leader,
      index,
      startIndex,
      body,
    });
  }

  // ---- status -----------------------------------------------------------------------------------

  /** Equal on all nodes at the same applied index. */
  replicatedState(): Record<string, number> {
    return { sessions: this.#machine.sessionCount };
  }

  /** For invariants: a hash of the state machine, equal on all nodes at the same applied index. */
  digest(): number {
    const capture = this.#machine.capture(this.group.lastApplied, 0);
    let digest = 0;
    for (let part = capture.next(); part !== null; part = capture.next())
      digest = hash3(digest, hashBytes(part, 0, part.length), 0);
    capture.close();
    return digest;
  }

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
