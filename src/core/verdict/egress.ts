/** The connections that have left a run, as they are stored, and the sentences that describe them. */

/** A warning names this many destinations. */
const NAMED_MAX = 5;

/** An address and port outside the run that nodes have contacted. */
export interface OutsideDestination {
  readonly address: string;
  /** 0 if the protocol has no ports. */
  readonly port: number;
  /** `tcp`, `udp`, or the number of another IP protocol. */
  readonly protocol: string;
  /** `shared` means allowed because `share` names the destination. */
  readonly outcome: 'allowed' | 'shared' | 'blocked';
  /** Every node, job or pod that has contacted it. */
  readonly sources: readonly string[];
  /** The time of the first contact, which is 0 during startup. */
  readonly firstNs: number;
  /** What has the address, such as "the Service db.prod". */
  readonly owner?: string;
  /** The entry of `share` that allows it. */
  readonly share?: string;
  /** The run's Service that has the same name as the destination's, and was probably meant. */
  readonly ownService?: string;
}

/** A part of the run whose connections passed unseen. */
export interface EgressGap {
  readonly subject: string;
  readonly reason: string;
}

export interface EgressEvidence {
  readonly destinations: readonly OutsideDestination[];
  readonly gaps: readonly EgressGap[];
}

export function gapText({ subject, reason }: EgressGap): string {
  return (
    `the outgoing connections of ${subject} are neither blocked nor listed, so they can change real data ` +
    `outside the run (--set egress=block rejects such a run): ${reason}`
  );
}

/** Names destinations that have the same outcome, and says how to change that outcome. */
export function describeConnections(destinations: readonly OutsideDestination[]): string {
  const named = destinations.slice(0, NAMED_MAX);
  const parts = named.map(
    (each) =>
      `from ${each.sources.join(', ')} to ${formatAddress(each)}, ${each.owner ?? 'which is outside the run'}`,
  );
  const more = destinations.length - named.length;
  if (more > 0) parts.push(`and to ${more} more, which result.json lists`);
  return `${named.length === 1 ? 'a connection' : 'connections'} ${[...parts, ...advice(named)].join('; ')}`;
}

function advice(destinations: readonly OutsideDestination[]): string[] {
  const [{ outcome }] = destinations as [OutsideDestination];
  const pronoun = destinations.length === 1 ? 'it' : 'them';
  if (outcome !== 'blocked') return outcome === 'allowed' ? [`--set egress=block blocks ${pronoun}`] : [];
  const services = new Set(destinations.flatMap(({ ownService }) => ownService ?? []));
  const entries = new Set(destinations.flatMap(({ ownService, share }) => (ownService ? [] : (share ?? []))));
  const allowed = services.size === 0 ? pronoun : 'the rest';
  return [
    ...[...services].map((name) => `to reach the run's own Service, connect to the name "${name}"`),
    ...(entries.size === 0 ? [] : [`to allow ${allowed}, add ${[...entries].join(', ')} to "share"`]),
  ];
}

function formatAddress({ address, port, protocol }: OutsideDestination): string {
  if (protocol !== 'tcp' && protocol !== 'udp') return `${address} (IP protocol ${protocol})`;
  return `${address.includes(':') ? `[${address}]` : address}:${port}${protocol === 'udp' ? '/udp' : ''}`;
}
