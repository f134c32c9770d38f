/**
 * A node exit has no witness operations; its context is the earlier faults on the node and its last log
 * lines.
 */
import { type Anomaly, anomalyTraits, type FaultRecord, type LogLine } from '../../../src/index.ts';
import { faultText } from './active-faults.ts';
import { type LastLines, lastLinesOf } from './node-trails.ts';

const FAULTS_MAX = 3;
const LINES_MAX = 8;

export interface NodeEnd extends LastLines {
  readonly node: string;
  readonly atMs: number;
  readonly faults: readonly string[];
}

interface Sources {
  readonly faults: readonly FaultRecord[];
  readonly logs: readonly LogLine[];
}

/** Null for all other anomalies. */
export function exitOf(anomaly: Anomaly): Pick<NodeEnd, 'node' | 'atMs'> | null {
  const { node, atMs } = (anomaly.detail ?? {}) as Partial<NodeEnd>;
  return !['exit', 'unhealthy'].includes(anomalyTraits(anomaly).symptom) ||
    node === undefined ||
    atMs === undefined
    ? null
    : { node, atMs };
}

export function nodeEndOf(anomaly: Anomaly, { faults, logs }: Sources): NodeEnd | null {
  const exit = exitOf(anomaly);
  if (exit === null) return null;
  const { node, atMs } = exit;
  const injected = faults.filter((fault) => fault.nodes.includes(node) && fault.atMs <= atMs);
  const logged = logs.filter((line) => line.node === node && line.timeNs <= atMs * 1e6);
  return {
    node,
    atMs,
    faults: injected.slice(-FAULTS_MAX).map(faultText),
    ...lastLinesOf(logged, LINES_MAX),
  };
}
