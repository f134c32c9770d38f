/**
 * Detects CRDT histories. Counters, sets and registers are usually linearizable and have other checkers, so
 * this one is suggested only if reads name their replica, which shows that replicas may diverge temporarily.
 */
import { type History, TYPE } from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { parseReplicaRead } from '../lib/replica-read.ts';
import { UPDATE_FS } from './types.ts';

const LOOKED_AT_MAX = 1000;

export function isOfReplicas(history: History): boolean {
  const fs = [...clientFs(history)];
  if (!fs.some((f) => UPDATE_FS.has(f)) || !fs.every((f) => f === 'read' || UPDATE_FS.has(f))) return false;
  const { type } = history.columns();
  const end = Math.min(history.length, LOOKED_AT_MAX);
  let reads = 0;
  for (let i = 0; i < end; i++) {
    if (type[i] !== TYPE.ok || !history.isClient(i) || history.fAt(i) !== 'read') continue;
    if (parseReplicaRead(history.valueAt(i)).replica === undefined) return false;
    reads++;
  }
  return reads > 0;
}
