/** Logs of simulated stores whose verdict is known, with the columns that an engineer's test might record. */

/** Returns an integer from 0 to `bound - 1`. */
export type Draw = (bound: number) => number;
export type LogRow = Record<string, unknown>;

export interface Log {
  readonly rows: LogRow[];
  readonly valid: boolean;
}

/** `size` is about the number of rows. A log without room for the defect is valid. */
type Simulation = (draw: Draw, size: number, hasDefect: boolean) => Log;

const ORIGIN_MS = 1.8e12;

/** Each call takes effect at an instant inside its interval. No two calls overlap. */
function timed(draw: Draw, rows: LogRow[]): LogRow[] {
  return rows.map((row, i) => {
    const at = ORIGIN_MS + 100 * i;
    return { ...row, start: at - draw(40), end: at + 1 + draw(40) };
  });
}

/** Columns that say nothing about the correctness of the store. */
export const UNRELATED: Record<string, (call: LogRow, row: number, draw: Draw) => unknown> = {
  request_id: (_, row) => `r-${7919 * (row + 1)}`,
  row: (_, row) => row,
  host: ({ client }) => `host${client}`,
  server: (_, __, draw) => `n${draw(3)}`,
  latency: ({ start, end }) => end - start,
  bytes: (_, __, draw) => 40 + draw(900),
  size: ({ value }) => String(value ?? '').length,
  region: ({ client }) => ['east', 'west'][client % 2],
  batch: (_, row) => Math.floor(row / 8),
  half: (_, row) => (row < 20 ? 'first' : 'second'),
  logged: ({ end }) => new Date(end + 3).toISOString(),
  wall: ({ end }) => new Date(end).toISOString().slice(11, 19),
  version: () => 3,
  debug: () => false,
  cached: (_, __, draw) => draw(2) === 0,
  attempt: (_, __, draw) => Number(draw(5) === 0),
};

export function withColumns(rows: readonly LogRow[], names: readonly string[], draw: Draw): LogRow[] {
  return rows.map((row, i) => ({
    ...row,
    ...Object.fromEntries(names.map((name) => [name, UNRELATED[name]!(row, i, draw)])),
  }));
}

/** Registers. The defect is a read of a value that has been replaced. */
export const registers: Simulation = (draw, size, hasDefect) => {
  const written: Record<string, string[]> = { x: [], y: [] };
  const rows = Array.from({ length: size - 1 }, (_, i) => {
    const key = i < 2 || draw(3) > 0 ? 'x' : 'y';
    const op = i === 0 || (i === size - 2 && written.x!.length < 2) || draw(2) === 0 ? 'put' : 'get';
    if (op === 'put') written[key]!.push(`v${i}`);
    return { client: draw(3), op, key, value: written[key]!.at(-1) ?? null };
  });
  const isStale = hasDefect && written.x!.length > 1;
  rows.push({ client: draw(3), op: 'get', key: 'x', value: written.x!.at(isStale ? -2 : -1)! });
  return { rows: timed(draw, rows), valid: !isStale };
};

/**
 * Hashes whose fields are written and read back. The defect is a read that returns the latest value of
 * another field, so the history is valid if the fields are ignored.
 */
export const hashes: Simulation = (draw, size, hasDefect) => {
  const fields = ['name', 'mail', 'city'];
  const rounds = Math.max(3, size >> 1);
  const wrong = hasDefect ? 1 + draw(rounds - 1) : -1;
  const rows = Array.from({ length: rounds }, (_, i) => {
    const [key, field] = [`user${draw(2)}`, i < 3 ? i : draw(3)];
    const put = { client: draw(3), op: 'put', key, field: fields[field], value: `v${i}` };
    return [put, { ...put, client: draw(3), op: 'get', field: fields[(field + Number(i === wrong)) % 3] }];
  });
  return { rows: timed(draw, rows.flat()), valid: !hasDefect };
};

/** Tables whose rows have the same ids. The defect is a stale read. */
export const tables: Simulation = (draw, size, hasDefect) => {
  const state = new Map<string, string>();
  const call = (op: string, shelf: string, slot: number, i: number) => {
    if (op === 'put') state.set(shelf + slot, `v${i}`);
    return { client: draw(3), op, shelf, slot, value: state.get(shelf + slot) ?? null };
  };
  const cells = [1, 2].flatMap((slot) => ['users', 'orders'].map((shelf) => [shelf, slot] as const));
  const rows = ['put', 'get'].flatMap((op) => cells.map((cell, i) => call(op, ...cell, i)));
  while (rows.length < size) rows.push(call(draw(2) ? 'put' : 'get', ...cells[draw(4)]!, rows.length));
  rows.push(call('put', 'users', 1, rows.length));
  rows.push({ ...call('get', 'users', 1, 0), ...(hasDefect && { value: 'v0' }) });
  return { rows: timed(draw, rows), valid: !hasDefect };
};

/** A store whose deletes say whether they found their key. The defect is one that says the opposite. */
export const deletes: Simulation = (draw, size, hasDefect) => {
  const [name, form] = [['result', 'n', 'had'][draw(3)]!, [Number, Boolean][draw(2)]!];
  const ops = [
    ['put', 'get', 'delete'],
    ['set', 'get', 'del'],
    ['write', 'read', 'delete'],
  ][draw(3)]!;
  const state = new Map<string, string>();
  const wrong = 2 + draw(size - 2);
  const rows = Array.from({ length: size }, (_, i) => {
    const [key, kind] = [i < 2 ? 'x' : 'xy'[draw(2)]!, i < 2 ? i : i === wrong ? 2 : draw(3)];
    const call = { client: draw(3), op: ops[kind], key };
    if (kind === 0) state.set(key, `v${i}`);
    if (kind < 2) return { ...call, value: state.get(key) ?? null };
    return { ...call, [name]: form(state.delete(key) !== (hasDefect && i === wrong)) };
  });
  return { rows: timed(draw, rows), valid: !hasDefect };
};

/**
 * Pairs of concurrent transactions, whose statements take any connection of a pool. The defect is a lost
 * update, so the statements are valid as single operations.
 */
export const pooledTransactions: Simulation = (draw, size, hasDefect) => {
  const state = new Map<string, string>();
  const rows: LogRow[] = [];
  const run = (unit: string | null, op: string, key: string) => {
    if (op === 'put') state.set(key, `v${rows.length}`);
    rows.push({ client: draw(3), unit, op, key, value: state.get(key) ?? null });
  };
  const shapes = [
    ['get', 'put'],
    ['get', 'put', 'get'],
    ['get', 'get', 'put'],
  ];
  const [hasSingleReads, rounds] = [draw(2) === 0, Math.max(1, Math.round(size / 6))];
  const wrong = hasDefect ? draw(rounds) : -1;
  for (const key of 'xy') run('t0', 'put', key);
  for (let round = 0; round < rounds; round++) {
    const pair = [1, 2].map((n) => ({
      unit: `t${2 * round + n}`,
      key: round === wrong || n === 1 ? 'x' : 'y',
      ops: shapes[draw(3)]!,
    }));
    for (const step of [0, 1, 2])
      for (const { unit, key, ops } of pair) if (ops[step]) run(unit, ops[step], key);
    for (const key of hasSingleReads ? 'xy' : '') run(null, 'get', key);
  }
  return { rows: timed(draw, rows), valid: !hasDefect };
};

/** A correct store with overlapping calls, which are logged with their start and their duration. */
export const durations: Simulation = (draw, size) => {
  const rows = Array.from({ length: Math.max(1, size >> 2) }, (_, i) => {
    const at = ORIGIN_MS + 1000 * i;
    return [
      { op: 'put', value: `a${i}`, ts: at, took: 5 + draw(20) },
      { op: 'put', value: `b${i}`, ts: at + 100, took: 300 + draw(90) },
      { op: 'get', value: `a${i}`, ts: at + 150, took: 5 + draw(20) },
      { op: 'get', value: `b${i}`, ts: at + 600, took: 5 + draw(20) },
    ].map((row, n) => ({ client: n === 1 ? 1 : 0, key: 'x', ...row }));
  });
  return { rows: rows.flat(), valid: true };
};

/** In fewer than `rowsMin` rows, an unrelated column may have the values of the meaningful one by chance. */
export const SIMULATIONS: Record<string, { simulate: Simulation; rowsMin: number }> = {
  registers: { simulate: registers, rowsMin: 4 },
  hashes: { simulate: hashes, rowsMin: 40 },
  tables: { simulate: tables, rowsMin: 8 },
  deletes: { simulate: deletes, rowsMin: 4 },
  pooledTransactions: { simulate: pooledTransactions, rowsMin: 30 },
  durations: { simulate: durations, rowsMin: 4 },
};
