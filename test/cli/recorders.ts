/** Test helper: writes the same calls in the layouts of different home-made recorders. */
export interface Call {
  readonly client: number | string;
  readonly op: 'read' | 'write';
  readonly key: string;
  readonly value: number | null;
  readonly start: number;
  readonly end: number;
  readonly timedOut?: boolean;
}

export type Row = Record<string, unknown>;

const EPOCH_MS = 1_700_000_000_000;
const status = ({ timedOut }: Call) => (timedOut ? 'timeout' : 'ok');
const argument = ({ op, value }: Call) => (op === 'write' ? value : undefined);
const result = ({ op, value }: Call) => (op === 'read' ? value : undefined);
const perCall = (row: (call: Call, id: number) => Row) => (calls: readonly Call[]) => calls.map(row);
const perEvent = (rows: (call: Call, id: number) => [Row, Row]) => (calls: readonly Call[]) =>
  calls
    .flatMap((call, id) => rows(call, id).map((row, i) => ({ row, time: i === 0 ? call.start : call.end })))
    .sort((a, b) => a.time - b.time)
    .map(({ row }) => row);
const flat = (call: Call) => ({
  client: call.client,
  op: call.op,
  key: call.key,
  value: call.value,
  status: status(call),
});

export const RECORDERS: Readonly<Record<string, (calls: readonly Call[]) => Row[]>> = {
  'start and end': perCall((call) => ({ ...flat(call), start: call.start, end: call.end })),
  'invoke and response': perCall((call) => ({ ...flat(call), invoke: call.start, response: call.end })),
  'call and ret': perCall((call) => ({
    ...flat(call),
    value: argument(call),
    result: result(call),
    call: call.start,
    ret: call.end,
  })),
  't0 and t1': perCall((call) => ({ ...flat(call), t0: call.start, t1: call.end })),
  'start_ts and end_ts': perCall((call, id) => ({
    ...flat(call),
    id,
    start_ts: call.start,
    end_ts: call.end,
  })),
  'a start and a latency': perCall((call) => ({
    ...flat(call),
    start: EPOCH_MS + call.start,
    took_ms: call.end - call.start,
  })),
  'unknown names': perCall((call) => ({
    client: call.client,
    what: call.op,
    key: call.key,
    sent: argument(call),
    seen: result(call),
    how: status(call),
    invoke_step: call.start,
    response_step: call.end,
  })),
  'lists of arguments': perCall((call) => ({
    thread: call.client,
    method: call.op,
    args: call.op === 'read' ? [call.key] : [call.key, call.value],
    ret: result(call),
    status: status(call),
    start: call.start,
    end: call.end,
  })),
  'nested requests': perCall((call) => ({
    client: call.client,
    request: { kind: call.op, key: call.key, value: argument(call) },
    response: { status: status(call), value: result(call) },
    start: call.start,
    end: call.end,
  })),
  variants: perCall((call) => ({
    client: call.client,
    op: { [call.op === 'read' ? 'Get' : 'Put']: { key: call.key, value: argument(call) } },
    result: call.op === 'read' ? { Value: call.value } : status(call),
    start: call.start,
    end: call.end,
  })),
  "Jepsen's events": perEvent((call) => [
    { type: 'invoke', process: call.client, f: call.op, key: call.key, value: argument(call) ?? null },
    {
      type: call.timedOut ? 'info' : 'ok',
      process: call.client,
      f: call.op,
      key: call.key,
      value: call.value,
    },
  ]),
  'events with ids': perEvent((call, id) => [
    { id, ev: 'call', op: call.op, key: call.key, value: argument(call) },
    { id, ev: 'return', status: status(call), result: result(call) },
  ]),
  'events with unknown words': perEvent((call) => [
    { client: call.client, dir: 'inv', op: call.op, key: call.key, value: argument(call) },
    { ...flat(call), dir: 'res' },
  ]),
};

/** These omit a part of each interval, so their files may have no definite verdict. */
export const VAGUE_RECORDERS: typeof RECORDERS = {
  'no times': perCall(flat),
  'one timestamp': perCall((call) => ({ ...flat(call), timestamp: EPOCH_MS + call.start })),
  'a timestamp and a latency': perCall((call) => ({
    ...flat(call),
    timestamp: EPOCH_MS + call.end,
    latency_ms: call.end - call.start,
  })),
};

export function jsonLines(rows: readonly unknown[]): string {
  return rows.map((row) => `${JSON.stringify(row)}\n`).join('');
}

export function csvText(rows: readonly Row[]): string {
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  const cell = (value: unknown) =>
    typeof value === 'object' ? `"${JSON.stringify(value).replaceAll('"', '""')}"` : value;
  return [names, ...rows.map((row) => names.map((name) => cell(row[name] ?? '')))]
    .map((row) => `${row}\n`)
    .join('');
}
