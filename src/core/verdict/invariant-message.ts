/** The parts of a violated invariant's message, from which the console and conclusions word their own. */
import type { Anomaly } from './verdict.ts';

export interface InvariantParts {
  /** What the monitor has reported. */
  readonly text: string;
  /** Such as `0.010 s`. */
  readonly time: string;
  readonly nodes: readonly string[];
  /** The invariant still did not hold after a wait, and its time is the end of the workload. */
  readonly isEventual?: boolean;
}

/** The messages of earlier releases, which did not store all the parts. */
const STORED = /^([\d.]+ s)(?: on ([^:]*))?: ((even \d+ s later, )?.*)$/s;

export function invariantTime(atNs: number): string {
  return `${(atNs / 1e9).toFixed(3)} s`;
}

/** Such as `at 0.010 s on n1: 4 requests`. */
export function datedText({ text, time, nodes }: InvariantParts): string {
  return `at ${time}${nodes.length === 0 ? '' : ` on ${nodes.join(', ')}`}: ${text}`;
}

/** Undefined for any other anomaly. */
export function invariantParts(
  anomaly: Pick<Anomaly, 'type' | 'message' | 'atNs' | 'detail'>,
): InvariantParts | undefined {
  const { invariantText: text, nodes, isEventual } = (anomaly.detail ?? {}) as Record<string, unknown>;
  if (typeof text !== 'string' || !Array.isArray(nodes) || anomaly.atNs === undefined)
    return storedParts(anomaly);
  const hasWaited = isEventual ?? storedParts(anomaly)?.isEventual;
  return { text, time: invariantTime(anomaly.atNs), nodes, ...(hasWaited === true && { isEventual: true }) };
}

function storedParts(anomaly: Pick<Anomaly, 'type' | 'message'>): InvariantParts | undefined {
  const [message, prefix] = [String(anomaly.message), `${anomaly.type} violated at `];
  const stored = message.startsWith(prefix) ? STORED.exec(message.slice(prefix.length)) : null;
  if (stored === null) return undefined;
  const [, time = '', nodes, text = '', wait] = stored;
  return { text, time, nodes: nodes?.split(', ') ?? [], ...(wait && { isEventual: true }) };
}
