/**
 * dbcop's JSON: a list of sessions, each a list of transactions with `events` and `committed`. The list may
 * be the `data` of an object that describes the test.
 */

import { isRecord } from '../core/record.ts';
import { exactJson } from '../store/exact-json.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { type HistoryFormat, type RecordSink, STANDARD_EVENT } from './format.ts';
import { type MicroOp, Sessions } from './sessions.ts';

export const dbcop: HistoryFormat = {
  title: "dbcop's JSON",
  about: "dbcop's sessions of transactions: events that read or write a version of a variable",
  extensions: [],
  realtime: false,
  example: STANDARD_EVENT,

  detect(head) {
    return (
      /(?:^\s*|"data"\s*:\s*)\[\s*\[\s*\{[^[{]{0,100}"events"\s*:/.test(head) &&
      /"variable"|"committed"/.test(head)
    );
  },

  read(window, sink) {
    while (window.more());
    const sessions = new Sessions();
    const written = new Set<unknown>();
    sessionsIn(window.text, sink).forEach((session, process) => {
      for (const txn of session) {
        if (!isRecord(txn) || !Array.isArray(txn.events) || typeof txn.committed !== 'boolean')
          throw new LineError(`not a transaction with "events" and "committed": ${shown(txn)}`);
        const micros = txn.events.map(microOpOf);
        for (const [f, key, version] of micros) if (f === 'w' && version === 0) written.add(key);
        if (micros.length > 0) sessions.add(process, micros, { aborted: !txn.committed });
      }
    });
    sessions.giveTo(sink, ([f, key, version]) => {
      if (version !== 0 || written.has(key)) return [f, key, version];
      sink.note('a read of 0 is taken as the initial state, null, if 0 was never written');
      return [f, key, null];
    });
  },
};

function sessionsIn(text: string, sink: RecordSink): unknown[][] {
  let parsed: unknown;
  try {
    parsed = exactJson(text);
  } catch (thrown) {
    throw thrown instanceof LineError ? thrown : new LineError('not JSON');
  }
  for (const [name, part] of isRecord(parsed) ? Object.entries(parsed) : [])
    if (name !== 'data' && !sink.ignores(name) && /"events":\[[[{]/.test(JSON.stringify(part)))
      throw new LineError(
        `there are also transactions in "${excerpt(name)}"; move them into "data", or pass --ignore-fields`,
      );
  const sessions = isRecord(parsed) ? parsed.data : parsed;
  if (Array.isArray(sessions) && sessions.every(Array.isArray)) return sessions;
  throw new LineError('not a list of sessions, each a list of transactions');
}

function microOpOf(event: unknown): MicroOp {
  if (Array.isArray(event) && event.length === 3) {
    const [f, variable, version] = event;
    if ((f === 'r' || f === 'w') && isAtom(variable) && (version === null || isAtom(version)))
      return [f, variable, version];
  }
  const access = isRecord(event) ? (event.Read ?? event.Write) : undefined;
  if (isRecord(access) && isAtom(access.variable) && (access.version === null || isAtom(access.version)))
    return ['Read' in (event as object) ? 'r' : 'w', access.variable, access.version];
  throw new LineError(
    `not a "Read" or "Write" with "variable" and "version", nor a triple such as ["w",0,1]: ${shown(event)}`,
  );
}

function isAtom(value: unknown): value is number | string {
  return typeof value === 'number' || typeof value === 'string';
}

function shown(value: unknown): string {
  return excerpt(JSON.stringify(value));
}
