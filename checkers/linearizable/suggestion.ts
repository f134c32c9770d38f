/**
 * Infers the model of a history of unknown origin from its operations and results, but only in unambiguous
 * cases. Collections with their own checker (sets, queues) and histories that fit two models get no
 * suggestion.
 */

import { type CheckerOptions, type History, type HistoryTraits, isRecord } from '../../src/index.ts';
import crdt from '../crdt/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { hasDecisiveTotals, isIncrement } from '../lib/increments.ts';
import { writesOf } from '../rw-register/index.ts';

interface Kind {
  readonly model: string;
  /** Allowed functions; at least one of `needs` must occur. */
  readonly fs: readonly string[];
  readonly needs: readonly string[];
}

const KINDS: readonly Kind[] = [
  { model: 'cas-register', fs: ['read', 'write', 'cas'], needs: ['write', 'cas'] },
  { model: 'kv', fs: ['get', 'put', 'append', 'delete', 'range'], needs: ['get', 'range'] },
  { model: 'mutex', fs: ['acquire', 'release'], needs: ['acquire'] },
  { model: 'stack', fs: ['push', 'pop'], needs: ['pop'] },
  { model: 'append-list', fs: ['append', 'read'], needs: ['append'] },
  // Only this checker looks at the totals that updates return.
  { model: 'counter', fs: ['add', 'add-and-get', 'increment', 'decrement', 'read'], needs: ['add-and-get'] },
  // Without a range or an append, get, put and cas may as well be the operations of registers.
  { model: 'kv', fs: ['get', 'put', 'append', 'delete', 'cas', 'range'], needs: ['range', 'append'] },
];
/** Number of values inspected. */
const LOOKED_AT_MAX = 2000;

export function suggestedModel(
  history: History,
  { realtime, finalReadsFrom }: HistoryTraits = {},
): CheckerOptions | undefined {
  const fs = clientFs(history);
  // Linearizable transactions are strictly serializable, and the search needs no unique values.
  if (fs.size === 1 && fs.has('txn') && realtime !== false && writesOf(history) === 'repeated')
    return readsOnlyWritten(history) ? { model: 'multi-register' } : undefined;
  if (fs.size === 1 && fs.has('txn') && hasKnossosTxns(history)) return { model: 'multi-register' };
  if (fs.size === 1 && fs.has('read') && realtime !== false && readsOnlyNull(history))
    return { model: 'cas-register' };
  // `monotonic` checks such a counter whatever its initial value, but accepts totals that repeat or
  // leave a gap. No atomic counter does that. A test that marks its final reads promises less.
  const onlyGrows = [...fs].every((f) => f === 'read' || isIncrement(f));
  if (onlyGrows && realtime !== false && finalReadsFrom === undefined && hasDecisiveTotals(history))
    return { model: 'counter' };
  const kind = KINDS.find(
    (each) => [...fs].every((f) => each.fs.includes(f)) && each.needs.some((f) => fs.has(f)),
  );
  if (kind === undefined) return undefined;
  const seen = looked(history);
  if (kind.model === 'mutex') return seen.hasTokens ? undefined : { model: 'mutex' };
  if (kind.model === 'kv' && fs.has('cas') && seen.hasRejections) return { model: 'kv', failObserves: true };
  if (kind.model !== 'cas-register') return { model: kind.model };
  // Lists of what was written belong to checkers such as `causal-reverse`, and maps are multi-registers.
  if (
    seen.readsLists &&
    !(fs.has('cas') && history.keys.length > 0) &&
    (seen.writesOthers || seen.readsByKey)
  )
    return undefined;
  // A read that is invoked with a value in its map names a key there; the map is not one of registers.
  if (seen.writesMaps && seen.readsByRecord) return undefined;
  // Reads that name their replica show that the replicas may diverge.
  if (!seen.writesMaps && crdt.suggest?.(history) !== undefined) return undefined;
  if (seen.writesMaps && !seen.writesNonMaps && !fs.has('cas')) return { model: 'multi-register' };
  return { model: kind.model, ...(seen.hasRejections ? { failObserves: true } : {}) };
}

/** Reads that all find nothing fit a register that was never written. */
function readsOnlyNull(history: History): boolean {
  let hasResult = false;
  for (const { type, process, value } of history) {
    if (process === 'nemesis') continue;
    if (value !== null) return false;
    hasResult ||= type === 'ok';
  }
  return hasResult;
}

/** Knossos names the micro-operations of a multi-register `read` and `write`. */
function hasKnossosTxns(history: History): boolean {
  const isAccess = (micro: unknown) => Array.isArray(micro) && (micro[0] === 'read' || micro[0] === 'write');
  for (let i = 0; i < Math.min(history.length, LOOKED_AT_MAX); i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const value = history.valueAt(i);
    if (!Array.isArray(value) || !value.every(isAccess)) return false;
  }
  return true;
}

/** False if a write may record something other than its value, such as an increment or a placeholder. */
function readsOnlyWritten(history: History): boolean {
  const written = new Set<string>();
  for (const { type, process, value } of history) {
    if (process === 'nemesis' || !Array.isArray(value)) continue;
    for (const micro of value.filter(Array.isArray)) {
      const text = JSON.stringify(micro.slice(1));
      if (micro[0] === 'w') written.add(text);
      else if (type === 'ok' && micro[2] !== null && micro[2] !== 0 && !written.has(text)) return false;
    }
  }
  return true;
}

function looked(history: History) {
  const seen = {
    readsLists: false,
    writesOthers: false,
    readsByKey: false,
    writesMaps: false,
    writesNonMaps: false,
    readsByRecord: false,
    hasTokens: false,
    hasRejections: false,
  };
  const end = Math.min(history.length, LOOKED_AT_MAX);
  for (let i = 0; i < end; i++) {
    if (!history.isClient(i)) continue;
    const f = history.fAt(i);
    const value = history.valueAt(i);
    const type = history.typeAt(i);
    if (f === 'read' && type === 'ok' && Array.isArray(value)) seen.readsLists = true;
    if (f === 'read' && type === 'invoke' && isRecord(value))
      seen.readsByRecord ||= Object.values(value as object).some((each) => each !== null);
    if (f === 'read' && type === 'invoke' && value !== null) seen.readsByKey = true;
    if (f === 'write' && type === 'invoke' && !Array.isArray(value)) seen.writesOthers = true;
    // The completion of a write may hold a receipt, such as a revision.
    if (f === 'write' && type === 'invoke') seen[isRecord(value) ? 'writesMaps' : 'writesNonMaps'] = true;
    if (f === 'acquire' && type === 'ok' && (typeof value === 'number' || isRecord(value)))
      seen.hasTokens = true;
    if (type === 'fail' && history.errorAt(i) === 'precondition-failed') seen.hasRejections = true;
  }
  return seen;
}
