/** Finds the columns that tell invocations from completions, that pair them, and that order them. */
import { excerpt } from '../../store/line-error.ts';
import type { OpFields } from '../../store/op-parser.ts';
import { fieldNamed, nameRank, quotedNames } from '../field-names.ts';
import { isStrongWord, looksLikeError, meaningOfWord, roleOfName, wordOf } from '../outcome-words.ts';
import { endTime, numericTime } from '../times.ts';
import { argumentOf, isOpType, isRead, usualFunction } from '../vocabulary.ts';
import type { Draft } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { ignoring, type Question, whichColumn } from './question.ts';

type Pair = readonly [invocation: OpFields, completion: OpFields];

/** Binds the kind of event, or else the status of a call. */
export function bindType(draft: Draft): Question | undefined {
  if (!draft.lacks('type')) return undefined;
  const { mapping } = draft;
  const isWord = (value: unknown) => mapping.eventType(value) ?? meaningOfWord(wordOf(value));
  const named = draft.spare().filter(({ path }) => fieldNamed(path) === 'type');
  const hasIntervals = draft.records.some((each) => mapping.get('start', each) && mapping.get('end', each));
  const holdsEvents = (column: Column) => {
    const isInvocation = (record: OpFields) => mapping.eventType(column.in(record)) === 'invoke';
    const invocations = draft.records.filter(isInvocation);
    if (invocations.length === 0 || (hasIntervals && invocations.some((each) => mapping.get('end', each))))
      return false;
    return (
      named.includes(column) ||
      (draft.share(column, isWord) > 0.5 && invocations.length < draft.records.length)
    );
  };
  const events = draft.spare().filter(holdsEvents);
  const standard = events.filter(({ path }) => path === 'type');
  if (standard.length > 0) return draft.bindOne('type', standard);
  if (events.length > 0) return draft.bindOne('type', events);
  if (!hasIntervals && bindAlternating(draft)) return undefined;
  const statuses = named.filter((column) => roleOfName(column.name) || draft.share(column, isWord) > 0.5);
  // An unknown word in `type` may mean an invocation, so the parser must see it.
  const unknown = named.filter(({ path }) => path === 'type' && !mapping.has('start'));
  const rank = ({ name }: Column) => nameRank(name) + (roleOfName(name) ? 0 : 0.5);
  return draft.bindOne('type', [...statuses.sort((a, b) => rank(a) - rank(b)), ...unknown].slice(0, 1));
}

/** A column that names functions only in invocations says in completions how they ended. */
export function bindResultTags(draft: Draft): undefined {
  const { mapping, records } = draft;
  const [column] = mapping.columns.f;
  if (column === undefined || column.path === 'f') return;
  const words = (isInvocation: boolean) =>
    records
      .filter((each) => draft.isInvocation(each) === isInvocation)
      .map((each) => column.in(each))
      .filter((each) => !isBlank(each));
  const [functions, tags] = [new Set(words(true)), words(false)];
  const isTag = (word: unknown) => typeof word === 'string' && !functions.has(word) && !usualFunction(word);
  if (functions.size === 0 || tags.length === 0 || !tags.every(isTag)) return;
  mapping.hasResultTags = true;
  mapping.outcomeColumns.push({ column, role: 'status', isOutput: true });
  // In `{"kind": "value", "value": 5}`, the tag says that there is a result.
  for (const { name } of [...mapping.columns.value, ...mapping.columns.output])
    if (tags.includes(name) && !mapping.words.has(wordOf(name))) mapping.words.set(wordOf(name), 'ok');
}

/** Whatever its words are, a column holds the kind of event if it pairs up the records of each process. */
function bindAlternating(draft: Draft): boolean {
  const { mapping, head } = draft;
  const { hasNames } = draft.profile;
  const isOneCall = ([invocation, completion]: Pair) => {
    const [argument, result] = [mapping.get('value', invocation), mapping.get('value', completion)];
    if (mapping.get('output', invocation)) return false;
    if (isRead(mapping.kindOf(mapping.functionIn(invocation)))) return !argument;
    return (
      !argument ||
      !result ||
      typeof argument !== typeof result ||
      JSON.stringify(argument) === JSON.stringify(argumentOf(undefined, result))
    );
  };
  // Two clients that take turns alternate too, but then the second record of a pair adds nothing to the
  // first.
  const fillsCell = ([invocation, completion]: Pair) =>
    Object.keys(completion).some((name) => isBlank(invocation[name]) && !isBlank(completion[name]));
  const addsResult = ([invocation, completion]: Pair) =>
    !mapping.get('value', invocation) &&
    Boolean(mapping.get('output', completion) ?? mapping.get('value', completion));
  for (const column of head.length < 4 ? [] : draft.spare()) {
    const [first, ...others] = new Set(draft.values(column).map(wordOf));
    const unknown = others.filter((word) => (mapping.eventType(word) ?? meaningOfWord(word)) === undefined);
    if (
      first === undefined ||
      meaningOfWord(first) === 'ok' ||
      isOpType(first) ||
      isStrongWord(first) ||
      mapping.words.has(first) ||
      unknown.length > 1
    )
      continue;
    // A table without a header has no known column of clients or of values yet.
    const pairs = [mapping.columns.process[0], ...(hasNames ? [] : draft.spare())]
      .map((client) => eventPairs(draft, client, (each) => wordOf(column.in(each)) === first))
      .find((each) => each?.length);
    if (
      pairs === undefined ||
      pairs.length < 0.4 * head.length ||
      !pairs.every(isOneCall) ||
      !pairs.some(hasNames ? addsResult : fillsCell)
    )
      continue;
    mapping.columns.type = [column];
    mapping.words.set(first, 'invoke');
    for (const word of unknown) if (!mapping.words.has(word)) mapping.words.set(word, 'return');
    mapping.assumptions.push(
      `"${excerpt(first)}" is taken to start an operation, because it alternates with its end`,
    );
    return true;
  }
  return false;
}

/**
 * The operations in the head, if each completion follows one invocation with the same value in the column.
 */
function eventPairs(
  draft: Draft,
  column: Column | undefined,
  isInvocation = (record: OpFields) => draft.isInvocation(record),
): Pair[] | undefined {
  const { mapping } = draft;
  const pending = new Map<unknown, OpFields>();
  const pairs: Pair[] = [];
  for (const record of draft.head) {
    const id = column === undefined ? 0 : column.in(record);
    const invocation = pending.get(id);
    if (isBlank(id) || isInvocation(record) !== (invocation === undefined)) return undefined;
    if (invocation === undefined) {
      pending.set(id, record);
      continue;
    }
    const [f, key] = [mapping.functionIn(record), mapping.get('key', record)];
    if (!isBlank(f) && f !== mapping.functionIn(invocation)) return undefined;
    if (!isBlank(key) && key !== mapping.get('key', invocation)) return undefined;
    pairs.push([invocation, record]);
    pending.delete(id);
  }
  return pairs;
}

/** If nothing else ends operations normally, the only unknown word among the events does. */
export function inferReturnWord(draft: Draft): undefined {
  const { mapping } = draft;
  const words = new Set(draft.records.map((record) => mapping.get('type', record)));
  const meaning = (word: unknown) =>
    mapping.eventType(word) ?? mapping.words.get(wordOf(word)) ?? meaningOfWord(wordOf(word));
  const [word, ...others] = [...words].filter((each) => meaning(each) === undefined);
  const hasEnds = [...words].some((each) => meaning(each) === 'ok' || meaning(each) === 'return');
  if (
    typeof word !== 'string' ||
    others.length > 0 ||
    hasEnds ||
    mapping.isGiven('type') ||
    looksLikeError(word)
  )
    return;
  mapping.words.set(wordOf(word), 'return');
  mapping.assumptions.push(`"${excerpt(word)}" is taken to end an operation`);
}

/** If the process does not pair the events, another column may, such as the id of the operation. */
export function bindPairing(draft: Draft): Question | undefined {
  const { mapping } = draft;
  if (mapping.isGiven('process') || eventPairs(draft, mapping.columns.process[0]) !== undefined)
    return undefined;
  const byPairing = new Map<string, Column>();
  // Without a header, what follows the function may be its key, which can pair the events by chance.
  const { columns, hasNames } = draft.profile;
  const leading = hasNames ? [] : columns.slice(0, Math.max(0, columns.indexOf(mapping.columns.f[0]!)));
  const isLeading = leading.some((column) => eventPairs(draft, column)?.length);
  for (const column of draft.unbound().filter((each) => !isLeading || leading.includes(each))) {
    const pairs = eventPairs(draft, column);
    if (!pairs?.length) continue;
    const isId = new Set(pairs.map(([each]) => column.in(each))).size === pairs.length;
    if (isId || !mapping.has('process'))
      byPairing.set(pairs.map(([each]) => draft.head.indexOf(each)).join(), column);
  }
  if (byPairing.size > 0) mapping.columns.process = [];
  return draft.bindOne('process', [...byPairing.values()]);
}

export function bindEventTime(draft: Draft): Question | undefined {
  const { mapping, head } = draft;
  const { columns } = mapping;
  const isSplit = head.every((each) =>
    draft.isInvocation(each)
      ? !isBlank(mapping.get('start', each)) && isBlank(mapping.get('end', each))
      : mapping.get('end', each),
  );
  if (draft.lacks('time') && isSplit) columns.time = [...columns.end, ...columns.start];
  for (const field of ['start', 'end', 'duration'] as const) columns[field] = [];
  return askAboutTime(draft, draft.spare());
}

/** An ignored column that rises within each process, but not from line to line, may give the true order. */
export function askAboutTime(draft: Draft, columns: readonly Column[]): Question | undefined {
  const { mapping, head } = draft;
  if (!draft.lacks('time') || mapping.options.ignoreTimes) return undefined;
  const candidates = columns.filter((column) => {
    const first = numericTime(draft.values(column)[0]) ?? 0;
    const times = head.map((record) => endTime(column.in(record), first) ?? Number.NaN);
    const latest = new Map<unknown, number>();
    let [ties, isSorted] = [0, true];
    for (const [i, time] of times.entries()) {
      const process = mapping.get('process', head[i]!);
      if (!(time >= (latest.get(process) ?? 0))) return false;
      if (time === latest.get(process) && !draft.isInvocation(head[i]!)) ties++;
      latest.set(process, time);
      isSorted &&= time >= (times[i - 1] ?? 0);
    }
    return !isSorted && ties < head.length / 4;
  });
  if (candidates.length === 0) return undefined;
  return {
    message: `${quotedNames(candidates.map(({ path }) => path))} may hold times, in another order than the lines`,
    answers: [ignoring(candidates), ...whichColumn('time', candidates).answers],
  };
}
