/** Builds the lines of small history files. */

/** One JSON Lines record without its newline. By default, process 0 writes 1 at 1 ns. */
export function op(fields: object): string {
  return JSON.stringify({ process: 0, f: 'write', value: 1, time: 1, ...fields });
}

export function lines(...each: readonly string[]): string {
  return each.map((line) => `${line}\n`).join('');
}

export const INVOKE = op({ type: 'invoke' });
export const OK = op({ type: 'ok', time: 2 });
/** An operation of another process that never completes. */
export const READ = op({ type: 'invoke', process: 1, f: 'read', value: null, time: 3 });

/** An invocation and a completion with the same fields. */
export function pair(fields: object): string {
  return lines(op({ type: 'invoke', ...fields }), op({ type: 'ok', ...fields }));
}

export const EDN = '{:type :invoke, :process 0, :f :write, :value 1, :time 1}\n';
export const LOG = 'INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n';

/** A write that succeeds and a compare-and-set that times out, on two keys. */
export const KEYED = lines(
  op({ type: 'invoke', key: 'x' }),
  op({ type: 'ok', key: 'x' }),
  op({ type: 'invoke', process: 1, f: 'cas', key: 'y', value: [1, 2] }),
  op({ type: 'info', process: 1, f: 'cas', key: 'y', value: [1, 2], time: 5, error: 'timed-out' }),
);
