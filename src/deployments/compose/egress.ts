/** Decides and reports the connections that leave a run, for Compose and for Kubernetes. */
import { isIPv6 } from 'node:net';
import { BadInputError, messageOf } from '../../core/errors.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { TCP, UDP } from '../linux/network/packets.ts';
import type { Contact } from '../linux/network/protocol.ts';

/** The console shows this many destinations. The logs have all of them. */
const WARNINGS_MAX = 20;

export interface Destination {
  /** `shared` is always allowed, `protected` is always blocked, and the setting decides about `outside`. */
  readonly kind: 'inside' | 'shared' | 'protected' | 'outside';
  /** What has the address, such as "the Service db.prod". */
  readonly owner?: string;
  /** The entry of `share` that would allow it. */
  readonly share?: string;
}

export type EgressSpec = Pick<BackendSpec, 'settings' | 'events' | 'onWarning'>;

export class Egress {
  readonly blocksAll: boolean;
  readonly #spec: EgressSpec;
  readonly #ended: AbortSignal;
  readonly #locate: (contact: Contact) => Promise<Destination>;
  /** The sources of each kind of connection that has been reported. */
  readonly #reported = new Map<string, Set<string>>();
  readonly #warnings = { allowed: 0, blocked: 0 };
  readonly #gaps = new Set<string>();

  /** `ended` fires when the run no longer accepts log lines. */
  constructor(spec: EgressSpec, ended: AbortSignal, locate: (contact: Contact) => Promise<Destination>) {
    this.#ended = ended;
    this.blocksAll = spec.settings.egress === 'block';
    this.#spec = spec;
    this.#locate = locate;
  }

  /** `source` is the node, job or pod that connects. */
  async allows(source: string, contact: Contact): Promise<boolean> {
    const { kind, owner, share } = await this.#locate(contact).catch(
      (error: unknown): Destination => ({
        kind: 'protected',
        owner: `whose owner could not be looked up (${messageOf(error)})`,
      }),
    );
    if (kind === 'inside') return true;
    const isAllowed = kind === 'shared' || (kind === 'outside' && !this.blocksAll);
    const parts = [`${formatContact(contact)}, ${owner ?? 'which is outside the run'}`];
    if (kind === 'outside' && isAllowed) parts.push('--set egress=block blocks it');
    if (!isAllowed && share !== undefined) parts.push(`to allow it, add ${share} to "share"`);
    this.#report(source, isAllowed ? 'allowed' : 'blocked', parts.join('; '));
    return isAllowed;
  }

  /** Warns that connections pass unseen. Throws `BadInputError` if the user has asked to block them all. */
  reportGap(subject: string, reason: string): void {
    if (this.blocksAll)
      throw new BadInputError('no-capability', `egress=block cannot be enforced for ${subject}: ${reason}`);
    const warning = `the outgoing connections of ${subject} are neither blocked nor listed: ${reason}`;
    if (!this.#gaps.has(warning)) this.#spec.onWarning?.(warning);
    this.#gaps.add(warning);
  }

  #report(source: string, outcome: 'allowed' | 'blocked', destination: string): void {
    const key = `${outcome} ${destination}`;
    const sources = this.#reported.get(key) ?? new Set<string>();
    if (sources.has(source) || this.#ended.aborted) return;
    this.#reported.set(key, sources.add(source));
    const text = `${outcome} a connection from ${source} to ${destination}`;
    this.#spec.events.onLog(source, `faultline: ${text}`);
    if (sources.size > 1) return;
    const count = ++this.#warnings[outcome];
    if (count <= WARNINGS_MAX) this.#spec.onWarning?.(text);
    if (count === WARNINGS_MAX + 1) this.#spec.onWarning?.(`the logs list further ${outcome} connections`);
  }
}

function formatContact({ address, port, protocol }: Contact): string {
  if (protocol !== TCP && protocol !== UDP) return `${address} (IP protocol ${protocol})`;
  return `${isIPv6(address) ? `[${address}]` : address}:${port}${protocol === UDP ? '/udp' : ''}`;
}
