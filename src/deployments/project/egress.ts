/** Decides and reports the connections that leave a run, for Compose and for Kubernetes. */

import { BadInputError, messageOf } from '../../core/errors.ts';
import { noteLine } from '../../core/harness-lines.ts';
import {
  describeConnections,
  type EgressEvidence,
  type EgressGap,
  gapText,
  type OutsideDestination,
} from '../../core/verdict/egress.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { TCP, UDP } from '../linux/network/packets.ts';
import type { Contact } from '../linux/network/protocol.ts';

/** The console shows this many destinations. The logs have all of them. */
const WARNINGS_MAX = 20;
const PROTOCOL_NAMES: Readonly<Record<number, string>> = { [TCP]: 'tcp', [UDP]: 'udp' };

export interface Destination extends Pick<OutsideDestination, 'owner' | 'share' | 'ownService'> {
  /** `shared` is always allowed, `protected` is always blocked, and the setting decides about `outside`. */
  readonly kind: 'inside' | 'shared' | 'protected' | 'outside';
}

type Locate = (contact: Contact, source: string) => Promise<Destination>;

export type EgressSpec = Pick<BackendSpec, 'settings' | 'events' | 'onWarning' | 'nowNs'>;

export class Egress {
  readonly blocksAll: boolean;
  readonly #spec: EgressSpec;
  readonly #ended: AbortSignal;
  readonly #locate: Locate;
  readonly #destinations = new Map<string, OutsideDestination>();
  readonly #warnings = { allowed: 0, blocked: 0 };
  readonly #gaps = new Map<string, EgressGap>();

  /** `ended` fires when the run no longer accepts log lines. */
  constructor(spec: EgressSpec, ended: AbortSignal, locate: Locate) {
    this.#ended = ended;
    this.blocksAll = spec.settings.egress === 'block';
    this.#spec = spec;
    this.#locate = locate;
  }

  get evidence(): EgressEvidence | undefined {
    if (this.#destinations.size + this.#gaps.size === 0) return undefined;
    return { destinations: [...this.#destinations.values()], gaps: [...this.#gaps.values()] };
  }

  /** `source` is the node, job or pod that connects. */
  async allows(source: string, contact: Contact): Promise<boolean> {
    const firstNs = this.#spec.nowNs();
    const { kind, ...known } = await this.#locate(contact, source).catch(
      (error: unknown): Destination => ({
        kind: 'protected',
        owner: `whose owner could not be looked up (${messageOf(error)})`,
      }),
    );
    if (kind === 'inside') return true;
    const outcome = kind === 'shared' ? kind : kind === 'outside' && !this.blocksAll ? 'allowed' : 'blocked';
    const protocol = PROTOCOL_NAMES[contact.protocol] ?? String(contact.protocol);
    this.#record(source, { ...contact, protocol, outcome, sources: [source], firstNs, ...known });
    return outcome !== 'blocked';
  }

  /** Warns that connections pass unseen. Throws `BadInputError` if the user has asked to block them all. */
  reportGap(subject: string, reason: string): void {
    if (this.blocksAll)
      throw new BadInputError('no-capability', `egress=block cannot be enforced for ${subject}: ${reason}`);
    const warning = gapText({ subject, reason });
    if (!this.#gaps.has(warning)) this.#spec.onWarning?.(`warning: ${warning}`);
    this.#gaps.set(warning, { subject, reason });
  }

  #record(source: string, contacted: OutsideDestination): void {
    const { address, port, protocol, outcome, owner } = contacted;
    const key = JSON.stringify([address, port, protocol, outcome, owner]);
    const earlier = this.#destinations.get(key);
    if (earlier?.sources.includes(source) || this.#ended.aborted) return;
    this.#destinations.set(
      key,
      earlier ? { ...earlier, sources: [...earlier.sources, source].sort() } : contacted,
    );
    const verb = outcome === 'blocked' ? outcome : 'allowed';
    const text = `${verb} ${describeConnections([contacted])}`;
    this.#spec.events.onLog(source, noteLine(text));
    if (earlier !== undefined) return;
    const count = ++this.#warnings[verb];
    if (count <= WARNINGS_MAX) this.#spec.onWarning?.(text);
    if (count === WARNINGS_MAX + 1) this.#spec.onWarning?.(`the logs list further ${verb} connections`);
  }
}
