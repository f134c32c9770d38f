/**
 * The `client-N/operations.json` files of an etcd robustness test report. Each request is projected onto the
 * keys that it read or wrote, and each key is checked as a register. A violation on one key is a violation of
 * the whole store; the converse does not hold, so the notes say what is left unchecked.
 */

import { isRecord } from '../core/record.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { OpFields } from '../store/op-parser.ts';
import type { HistoryFormat } from './format.ts';
import { readJsonItems } from './json-items.ts';

const REQUESTS: readonly unknown[] = ['range', 'txn', 'leaseGrant', 'leaseRevoke', 'defragment', 'compact'];
const SCOPE =
  'each key is checked as a register; revisions, conditions, atomicity across keys and watches are not';

interface Access {
  readonly f: 'read' | 'write';
  readonly key: unknown;
  readonly value: unknown;
  readonly isCertain: boolean;
}

export const etcd: HistoryFormat = {
  title: "etcd's robustness report",
  about: "The client-N/operations.json files in a report of etcd's robustness tests",
  extensions: [],
  realtime: true,
  example: { process: 0, start: 1, end: 2, type: 'ok', f: 'write', key: 'k', value: 'v' },

  detect(head) {
    const input = /^\s*\{[^{]*"Input":\s*\{\s*"Type":\s*"(\w+)"/.exec(head);
    return REQUESTS.includes(input?.[1]) && /"(?:Txn|Range)":/.test(head);
  },

  read(window, sink) {
    readJsonItems(window, sink, (operation) => {
      const { Call: start, Return: end, ClientId, ClientID } = operation;
      for (const { f, key, value, isCertain } of accessesOf(operation)) {
        const type = isCertain ? 'ok' : 'info';
        sink.add({ process: ClientId ?? ClientID, start, end: isCertain ? end : null, type, f, key, value });
      }
    });
    sink.note(SCOPE);
  },
};

function accessesOf(operation: OpFields): Access[] {
  const [request, response] = [partOf(operation, 'Input'), partOf(operation, 'Output')];
  if (!REQUESTS.includes(request.Type))
    throw new LineError(
      `not an etcd request: "Input.Type" is ${excerpt(String(JSON.stringify(request.Type)))}`,
    );
  // The server rejected the request.
  if (response.ClientError) return [];
  const isCertain = !response.Error && response.Persisted !== true && response.PartialResponse !== true;
  if (request.Type === 'range') {
    const range = partOf(request, 'Range');
    const isCurrent = !range.Revision && response.Revision !== -1;
    return isCertain && isCurrent ? readsOf(range, partOf(response, 'Range')) : [];
  }
  if (request.Type !== 'txn') return [];
  const [txn, result] = [partOf(request, 'Txn'), partOf(response, 'Txn')];
  const [onSuccess, onFailure] = [listOf(txn, 'OperationsOnSuccess'), listOf(txn, 'OperationsOnFailure')];
  if (!isCertain) return [...onSuccess, ...onFailure].flatMap((step) => writesOf(step, false));
  const results = listOf(result, 'Results');
  return (result.Failure === true ? onFailure : onSuccess).flatMap((step, i) =>
    step.Type === 'range-operation' ? readsOf(partOf(step, 'Range'), results[i] ?? {}) : writesOf(step, true),
  );
}

function readsOf(range: OpFields, result: OpFields): Access[] {
  const found = listOf(result, 'KVs');
  const read = (key: unknown, value: unknown): Access => ({ f: 'read', key, value, isCertain: true });
  if (found.length === 0 && !range.End) return [read(keyOf(range.Start), null)];
  return found.map((entry) => read(keyOf(entry.Key), storedValue(entry)));
}

function writesOf(step: OpFields, isCertain: boolean): Access[] {
  if (step.Type === 'range-operation') return [];
  if (step.Type === 'delete-operation')
    return [{ f: 'write', key: keyOf(partOf(step, 'Delete').Key), value: null, isCertain }];
  const put = partOf(step, 'Put');
  const write: Access = { f: 'write', key: keyOf(put.Key), value: storedValue(put), isCertain };
  if (!put.LeaseID) return [write];
  // The put has no effect if its lease is gone, and the key is deleted when the lease ends, at any later
  // time.
  return [write, { ...write, value: null }].map((each) => ({ ...each, isCertain: false }));
}

function keyOf(key: unknown): string {
  if (typeof key === 'string') return key;
  throw new LineError('a request or result has no key; this layout of an etcd report is not supported');
}

/** etcd stores a hash in place of a long value. */
function storedValue(holder: OpFields): unknown {
  const { Value, Hash } = partOf(holder, 'Value');
  return Hash ? `hash:${Hash}` : (Value ?? '');
}

function partOf(record: OpFields, name: string): OpFields {
  const part = record[name];
  return isRecord(part) ? part : {};
}

function listOf(record: OpFields, name: string): OpFields[] {
  const list = record[name];
  return Array.isArray(list) ? list.filter(isRecord) : [];
}
