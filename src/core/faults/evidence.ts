/**
 * Summarizes the evidence of one nemesis: counts are summed, times give their maximum, and values that mean
 * something only per fault are left to the fault table.
 */
import type { FaultRecord } from './faults.ts';

/** One piece of evidence over several faults. */
export interface Total {
  /** `packets dropped`, `offsets up to`. */
  readonly what: string;
  readonly value: number;
  /** `ms` for a time, otherwise empty. */
  readonly unit: '' | 'ms';
}

/** Process ids, ratios, passing states and points in time cannot be summed. Other fields count the hits. */
const ONE_BY_ONE =
  /\bpids?$|Ratio$|BeforeMs$|retransmitsAtMs$|^(laterHits|startupMs|unanswered)$|awaitedDependencies$/i;
const OBSTACLE = /^(unsupported|error|reason)$|Failed$/;

/** In the order in which the evidence first names them. */
export function evidenceTotals(
  faults: readonly Pick<FaultRecord, 'evidence' | 'repeatedEvidence'>[],
): Total[] {
  const totals = new Map<string, Total>();
  for (const { evidence, repeatedEvidence = [] } of faults) {
    for (const [name, value] of Object.entries(evidence)) {
      const total =
        ONE_BY_ONE.test(name) || repeatedEvidence.includes(name) ? undefined : totalOf(name, value);
      if (total === undefined) continue;
      const before = totals.get(total.what)?.value ?? 0;
      const together = total.unit === 'ms' ? Math.max(before, total.value) : before + total.value;
      totals.set(total.what, { ...total, value: together });
    }
  }
  return [...totals.values()];
}

/**
 * Credits each start of a node to the fault that stopped the node. Where a kill and a power failure overlap,
 * the earlier heal starts the node and records that, even if its own fault found the node already down.
 */
export function withStartsCredited(faults: readonly FaultRecord[]): FaultRecord[] {
  const isStart = (name: string): boolean => /(^|\.)started$/.test(name);
  const starts = ({ evidence }: FaultRecord, node: unknown): boolean =>
    Object.entries(evidence).some(
      ([name, nodes]) => isStart(name) && Array.isArray(nodes) && nodes.includes(node),
    );
  return faults.map((fault) => {
    const { evidence, repeatedEvidence = [], atMs, untilMs } = fault;
    const stopped = evidence.killed ?? evidence.cut;
    if (!Array.isArray(stopped) || !Array.isArray(evidence.started)) return fault;
    const healsMeanwhile = (other: FaultRecord): boolean =>
      other.untilMs !== null && other.untilMs > atMs && other.untilMs <= (untilMs ?? Infinity);
    // A complete heal leaves out only the nodes that have been started since, even by a heal of no fault.
    const isComplete = untilMs !== null && !Object.keys(evidence).some((name) => /(^|\.)failed$/.test(name));
    const started = stopped.filter(
      (node) =>
        isComplete ||
        starts(fault, node) ||
        faults.some((other) => healsMeanwhile(other) && starts(other, node)),
    );
    const others = Object.entries(evidence).filter(([name]) => name === 'started' || !isStart(name));
    return {
      ...fault,
      evidence: { ...Object.fromEntries(others), started },
      repeatedEvidence: repeatedEvidence.filter((name) => !isStart(name)),
    };
  });
}

/** A number, a list by its length, or times by node. */
function totalOf(name: string, value: unknown): Total | undefined {
  // `start.started`, a field of the heal, becomes `started`.
  const field = name.slice(name.lastIndexOf('.') + 1);
  // A clock's skew at the heal is the same quantity as its skew at the injection.
  const words = nameInWords(field === 'lastSkewsMs' ? 'skewsMs' : field);
  if (name.endsWith('Ms')) {
    const times = typeof value === 'object' && value !== null ? Object.values(value) : [value];
    const sizes = times.filter((each) => typeof each === 'number').map(Math.abs);
    return { what: `${words.slice(0, -' ms'.length)} up to`, value: Math.max(0, ...sizes), unit: 'ms' };
  }
  const count = Array.isArray(value) ? value.length : value;
  return typeof count === 'number' ? { what: words, value: count, unit: '' } : undefined;
}

/** What the evidence of these faults says about why they had no effect: `unsupported: delay`. */
export function obstaclesOf(faults: readonly Pick<FaultRecord, 'evidence'>[]): string[] {
  const all = faults.flatMap(({ evidence }) =>
    Object.entries(evidence)
      .filter(([name]) => OBSTACLE.test(name))
      .flatMap(([name, value]) =>
        [value].flat().flatMap((text) => (typeof text === 'string' ? `${nameInWords(name)}: ${text}` : [])),
      ),
  );
  return [...new Set(all)];
}

/** `messagesStopped` becomes `messages stopped`. */
export function nameInWords(name: string): string {
  // Stored runs have these names, which mean nothing to a reader.
  if (name === 'crashedLate') return 'crashed when the fault ended';
  if (name === 'heldForDependencies') return 'nodes whose restart had to wait for a dependency:';
  return name.replace(
    /([a-z0-9])([A-Z])/g,
    (_, end: string, start: string) => `${end} ${start.toLowerCase()}`,
  );
}
