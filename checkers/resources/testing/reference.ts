/**
 * The definition of a valid history of one resource, by brute force. It tries every order of all operations
 * on one table, and every id for an indeterminate create. It shares no code with the checker: it does not
 * partition, resolve marks or skip lists.
 */
import type {
  CreateValue,
  History,
  ListValue,
  ReadFields,
  UpdateValue,
  WeakerPromise,
} from '../../../src/index.ts';

type Value = CreateValue & UpdateValue & ListValue;

interface Table {
  readonly rows: Readonly<Record<string, ReadFields | null>>;
  /** How many records have had each id. */
  readonly owners: Readonly<Record<string, number>>;
  /** What each update in progress has loaded. */
  readonly copies: Readonly<Record<number, { row: ReadFields | null; owners: number } | undefined>>;
}

interface Step {
  readonly from: number;
  /** Infinite for a step that need not happen. */
  readonly to: number;
  readonly isPure?: true;
  readonly next: (table: Table) => Table[];
}

const has = (row: ReadFields | null | undefined, fields: ReadFields): boolean =>
  !!row && Object.entries(fields).every(([field, mark]) => row[field] === mark);

function put(table: Table, id: string, row: ReadFields | null, owners = table.owners[id] ?? 0): Table {
  return { ...table, rows: { ...table.rows, [id]: row }, owners: { ...table.owners, [id]: owners } };
}

export function isValidByBruteForce(
  history: History,
  accept: readonly WeakerPromise[],
  { allowsDuplicates = false } = {},
): boolean {
  const events = [...history];
  const ops = events
    .filter(({ type }) => type === 'invoke')
    .map(({ index: from, f, key, value }) => {
      const { type, error, index, value: output } = events[history.pairOf(from)]!;
      const to = type === 'info' ? Infinity : index;
      return {
        from,
        to,
        end: index,
        f,
        key,
        type,
        error,
        value: { ...(value as Value), ...(output as Value) },
      };
    });
  const ids = [...new Set(ops.flatMap(({ value }) => value.id ?? value.records?.map(({ id }) => id) ?? []))];
  const readsLag = accept.includes('stale-reads');
  const claims = ops.flatMap(({ value: { contested, fields } }) =>
    contested && !allowsDuplicates ? [{ [contested]: fields[contested]! }] : [],
  );
  const hasNoDuplicate = ({ rows }: Table): boolean =>
    claims.every((claim) => Object.values(rows).filter((row) => has(row, claim)).length < 2);
  const steps: Step[] = [];
  for (const op of ops) {
    const { from, to, f, type, value } = op;
    const id = value.id ?? ops.find((each) => each.key === op.key && each.value.id)?.value.id ?? 'none';
    const isLast = value.isFinal && op === ops.findLast((each) => each.f === f && each.value.id === value.id);
    const add = (next: Step['next']) => steps.push({ from, to, next });
    const observe = (of: string, fields: ReadFields | null, mayLag: boolean) =>
      steps.push({
        isPure: true,
        from: mayLag ? -1 : from,
        to: op.end,
        next: (table) => ((fields ? has(table.rows[of], fields) : !table.rows[of]) ? [table] : []),
      });
    if (op.error === 'key-does-not-exist' || op.error === 'ambiguous-not-found') observe(id, null, readsLag);
    if (type === 'fail') continue;
    if (f === 'read' && type === 'ok') observe(id, value.fields, readsLag && !isLast);
    if (f === 'list' && type === 'ok') {
      const mayLag = (readsLag || accept.includes('lagging-lists')) && !isLast;
      for (const each of ids) {
        const entries = value.records!.filter((record) => record.id === each);
        if (value.isComplete && entries.length > 1 && !mayLag) return false;
        if (value.isComplete && entries.length === 0) observe(each, null, mayLag);
        for (const { fields } of entries) observe(each, fields, mayLag);
      }
    }
    if (f === 'delete') add((table) => [put(table, id, null)]);
    if (f === 'update' && accept.includes('last-writer-wins') && !value.ifMatch) {
      add((table) => {
        const copy = { row: table.rows[id] ?? null, owners: table.owners[id] ?? 0 };
        return [{ ...table, copies: { ...table.copies, [from]: copy } }];
      });
      add(({ copies: { [from]: copy, ...copies }, rows, owners }) => {
        if (copy === undefined) return [];
        const table = { rows, owners, copies };
        return copy.row
          ? [put(table, id, { ...copy.row, ...value.fields }, copy.owners)].filter(hasNoDuplicate)
          : [table];
      });
    } else if (f === 'update')
      add((table) => {
        const row = table.rows[id];
        if (row && value.ifMatch && table.owners[id] === 1 && !has(row, value.ifMatch.fields)) return [];
        return [row ? put(table, id, { ...row, ...value.fields }) : table];
      });
    if (f === 'update' && value.mayRepeat)
      add((table) => [
        table,
        ...(table.rows[id] ? [put(table, id, { ...table.rows[id], ...value.fields })] : []),
      ]);
    const attempts = ops.filter((each) => each.f === 'create' && each.key === op.key && each.type !== 'fail');
    if (op !== attempts[0]) continue;
    steps.push({
      from,
      to: Math.min(...attempts.map((each) => each.to)),
      next: (table) =>
        ids
          .filter((each) => attempts.every((attempt) => (attempt.value.id ?? each) === each))
          .filter((each) => !table.rows[each] && (!table.owners[each] || accept.includes('reused-ids')))
          .map((each) => put(table, each, value.fields, (table.owners[each] ?? 0) + 1))
          .filter(hasNoDuplicate),
    });
  }
  return hasOrder(steps);
}

function hasOrder(steps: readonly Step[]): boolean {
  const tried = new Set<string>();
  function canFinish(left: readonly number[], table: Table): boolean {
    const deadline = Math.min(...left.map((i) => steps[i]!.to));
    if (deadline === Infinity) return true;
    const configuration = JSON.stringify([left, table]);
    if (tried.has(configuration)) return false;
    tried.add(configuration);
    const ready = left.filter((i) => steps[i]!.from < deadline);
    // An observation that fits changes nothing, so there is no need to try it later as well.
    const fitting = ready.find((i) => steps[i]!.isPure && steps[i]!.next(table).length > 0);
    return (fitting === undefined ? ready : [fitting]).some((i) =>
      steps[i]!.next(table).some((next) =>
        canFinish(
          left.filter((other) => other !== i),
          next,
        ),
      ),
    );
  }
  return canFinish([...steps.keys()], { rows: {}, owners: {}, copies: {} });
}
