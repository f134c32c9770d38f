/**
 * Finds the arguments and results that no name has identified. The evidence is which functions have a
 * value in a column, and whether reads return there what writes have stored.
 */
import type { OpFields } from '../../store/op-parser.ts';
import { EXPECTED, fieldNamed, nameWords, quotedNames, REPLACEMENT } from '../field-names.ts';
import { looksLikeError, meaningOfWord, wordOf } from '../outcome-words.ts';
import { isRead } from '../vocabulary.ts';
import type { Draft, SampledCall } from './draft.ts';
import { type Column, isBlank } from './profile.ts';
import { asFlags, ignoring, type Question, whichColumn } from './question.ts';

const STORES: readonly unknown[] = ['write', 'put', 'append', 'add', 'enqueue', 'push'];

export function stores({ kind }: SampledCall): boolean {
  return STORES.includes(kind);
}

export function observes({ kind }: Pick<SampledCall, 'kind'>): boolean {
  return isRead(kind) || kind === 'dequeue' || kind === 'pop';
}

/** The spare columns that only the requests of this function fill. Go fills the others with zeros. */
export function columnsOnlyOf(draft: Draft, kind: unknown): Column[] {
  return draft
    .spare()
    .filter(
      (column) =>
        fieldNamed(column.parent?.name ?? '') !== 'output' &&
        draft.calls.some((call) => call.kind === kind && !isBlank(column.in(call.request))) &&
        draft.calls.every((call) => call.kind === kind || !column.in(call.request)),
    );
}

/** What a response returns, unless that only says how the call ended. */
export function resultIn({ mapping }: Draft, response: OpFields): unknown {
  const output = mapping.get('output', response);
  const isOutcome = typeof output === 'boolean' || meaningOfWord(wordOf(output)) !== undefined;
  return isBlank(output) || isOutcome ? mapping.get('value', response) : output;
}

/** A comparable form of a value, in which a number equals its text. */
export function valueId(value: unknown): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Whether the column has the length of each written value, give or take a header. That fits any pattern. */
export function holdsSizes({ mapping, calls }: Draft, column: Column): boolean {
  const writes = calls.filter(stores);
  const overheads = writes.map(
    ({ request }) => Number(column.in(request)) - valueId(mapping.get('value', request)).length,
  );
  return writes.length > 2 && overheads.every((each) => each === overheads[0]);
}

export function bindCasArguments(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  const lacksPair = ({ kind, request }: SampledCall) =>
    kind === 'cas' && typeof (mapping.get('value', request) ?? 0) !== 'object';
  const lacksValue = (call: SampledCall) => stores(call) && isBlank(mapping.get('value', call.request));
  const named = (pattern: RegExp) =>
    draft
      .spare()
      .filter(({ name, parent }) => pattern.test(name) && fieldNamed(parent?.name ?? '') !== 'output');
  if (draft.lacks('new') && (calls.some(lacksPair) || calls.filter(stores).every(lacksValue))) {
    const question = draft.bindOne('new', named(REPLACEMENT));
    if (question !== undefined) return question;
  }
  if (!draft.lacks('old') || !calls.some(lacksPair)) return undefined;
  if (named(EXPECTED).length > 0) return draft.bindOne('old', named(EXPECTED));
  const unnamed = columnsOnlyOf(draft, 'cas').filter(
    (column) => typeof draft.values(column)[0] !== 'boolean',
  );
  if (unnamed.length === 0 || mapping.isGiven('new')) return undefined;
  const seen = calls.flatMap(({ request, response = {} }) => [
    mapping.get('value', request),
    resultIn(draft, response),
  ]);
  const known = new Set(seen.map(valueId));
  // A cas may instead expect a version, which no operation writes.
  const candidates = unnamed.filter(
    (column) => draft.share(column, (each) => known.has(valueId(each))) > 0.5,
  );
  const names = quotedNames(unnamed.map(({ path }) => path));
  const message = `${names} may be an argument of a cas; map it with --fields old=NAME or new=NAME, or pass --ignore-fields`;
  if (candidates.length === 0 || unnamed.length > 1)
    throw draft.rejection(message, calls.find(lacksPair)!.request);
  const fields = mapping.has('new') ? (['old'] as const) : (['old', 'new'] as const);
  return { message, answers: fields.flatMap((field) => whichColumn(field, candidates).answers) };
}

/**
 * A recorder of method calls writes `put ["a", 1]` with `get ["a"]` or `get "a"`, or `write [1]` with `read
 * []`.
 */
export function inferArgumentForm(draft: Draft): undefined {
  const { mapping, calls } = draft;
  if (!mapping.has('output') || mapping.argumentForm !== 'value' || mapping.options.keyTuples === 'no')
    return;
  const counts = (chosen: readonly SampledCall[]) => {
    const values = chosen
      .filter(({ request }) => mapping.shape !== 'events' || draft.isInvocation(request))
      .map(({ request }) => mapping.get('value', request));
    return [
      ...new Set(
        values.map((each) => (Array.isArray(each) ? each.length : isBlank(each) ? 'none' : 'scalar')),
      ),
    ].join();
  };
  const [ofReads, ofWrites] = [counts(calls.filter(observes)), counts(calls.filter(stores))];
  if (ofReads === '0' && ofWrites === '1') mapping.argumentForm = 'list';
  if (!draft.lacks('key') || ofWrites !== '2' || (ofReads !== '1' && ofReads !== 'scalar')) return;
  mapping.argumentForm = 'key-first';
  mapping.assumptions.push('the first argument of each operation is its key');
}

/** Finds the argument of each update that has none. */
export function bindArgument(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  if (mapping.isGiven('value')) return undefined;
  const reads = calls.filter(observes);
  for (const kind of [...STORES, 'increment', 'decrement']) {
    const requests = calls
      .filter(
        (call) => call.kind === kind && (mapping.shape !== 'events' || draft.isInvocation(call.request)),
      )
      .map(({ request }) => request);
    const hasArgument = (each: OpFields) => !isBlank(mapping.get('value', each) ?? mapping.get('new', each));
    if (requests.length === 0 || requests.some(hasArgument)) continue;
    const filled = draft
      .spare()
      .filter((column) => fieldNamed(column.parent?.name ?? '') !== 'output')
      .filter((column) => requests.every((each) => !isBlank(column.in(each))));
    const own = filled.filter(
      (column) => reads.length > 0 && reads.every(({ request }) => !column.in(request)),
    );
    // One column may hold both what is written and what is read, but so does a key or a node.
    const shared = filled.filter(({ name }) => nameWords(name).some((word) => fieldNamed(word) === 'value'));
    const repeating = filled.filter((column) => {
      const { size } = new Set(draft.values(column));
      return size > 1 && size < draft.values(column).length;
    });
    const isReadBack = (column: Column) => {
      const written = new Set(requests.map((each) => column.in(each)));
      return (
        written.size === requests.length &&
        reads.some(({ response = {} }) => written.has(column.in(response)))
      );
    };
    const only = repeating.length === 1 && !mapping.has('value') ? repeating.filter(isReadBack) : [];
    // A delete has a key and a node, but no value.
    const deletes = calls.filter((call) => call.kind === 'delete');
    const omitted = filled.filter(
      (column) =>
        deletes.length > 0 &&
        !mapping.has('value') &&
        deletes.every(({ request }) => isBlank(column.in(request))) &&
        isReadBack(column),
    );
    const candidates = [own, shared, omitted, only].find((each) => each.length > 0) ?? [];
    // The message suggests the first candidate, so that is one which varies and which reads return.
    const likelihood = (column: Column) => {
      const written = new Set(requests.map((each) => column.in(each)));
      return reads.some(({ response = {} }) => written.has(column.in(response))) ? written.size : 0;
    };
    candidates.sort((a, b) => likelihood(b) - likelihood(a));
    if (candidates.length > 1 && !mapping.has('value')) return whichColumn('value', candidates);
    if (candidates.length === 1) mapping.columns.value.push(...candidates);
    else if (filled.length > 0 && (kind === 'write' || kind === 'put')) {
      const others = `the other fields are ${quotedNames(filled.map(({ path }) => path))}`;
      const confirmation = asFlags({ fields: { value: mapping.columns.value[0]?.path ?? '' } });
      const problem = `no ${kind} has a "value" (if that is right, pass ${confirmation})`;
      throw draft.rejection(`${problem}; ${others}: map one with --fields value=NAME`, requests[0]);
    }
  }
  return undefined;
}

/** An output that is new in every response, also of writes, is an id if reads have results elsewhere. */
export function releaseResponseIds({ mapping, calls }: Draft): undefined {
  if (mapping.isGiven('output') || !mapping.has('output')) return;
  const written = new Set(calls.filter(stores).map(({ request }) => valueId(mapping.get('value', request))));
  const outputs = calls.flatMap(({ response }) => (response ? [mapping.get('output', response)] : []));
  const forms = new Set(outputs.map((each) => String(each).replace(/[\da-f]+/g, '')));
  const isId = (each: unknown) => typeof each === 'string' && /\d/.test(each) && !written.has(each);
  const hasResult = ({ response }: SampledCall) => {
    const value = response && mapping.get('value', response);
    return !isBlank(value) && written.has(valueId(value));
  };
  const areIds = forms.size === 1 && outputs.every(isId) && new Set(outputs).size === outputs.length;
  if (areIds && calls.filter(observes).some(hasResult)) mapping.columns.output = [];
}

/** A column of raw replies has `OK` or an error for each write, and for each read the value that it saw. */
export function bindReplies(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  const responses = calls.filter(observes).flatMap(({ response }) => (response ? [response] : []));
  if (!draft.lacks('output') || responses.some((each) => !isBlank(resultIn(draft, each)))) return undefined;
  const writes = calls.filter(stores);
  const written = new Set(writes.map(({ request }) => valueId(mapping.get('value', request))));
  const isData = (cell: unknown) =>
    !isBlank(cell) && written.has(valueId(cell)) && !meaningOfWord(wordOf(cell));
  const isReply = (column: Column) =>
    writes.some(({ response = {} }) => meaningOfWord(wordOf(column.in(response))) === 'ok') &&
    responses.some((each) => isData(column.in(each)));
  return draft.bindOne('output', [...draft.spare(), ...mapping.columns.unacknowledged].filter(isReply));
}

/** Finds the result of reads, if none has one. */
export function bindResult(draft: Draft): Question | undefined {
  const { mapping, calls } = draft;
  const responses = calls.filter(observes).flatMap(({ response }) => (response ? [response] : []));
  const hasResult = (each: OpFields) =>
    mapping.argumentForm === 'value' ? resultIn(draft, each) : mapping.get('output', each);
  if (mapping.isGiven('output') || responses.some(hasResult)) return undefined;
  const writes = calls.filter(stores);
  const written = new Set(writes.map(({ request }) => valueId(mapping.get('value', request))));
  const filled = draft.spare().filter((column) => responses.some((each) => !isBlank(column.in(each))));
  const candidates = filled
    .filter((column) => !draft.timePairs.flat().includes(column))
    .filter((column) =>
      writes.every(({ request, response = {} }) => {
        const value = column.in(response);
        return (
          !value || value === true || value === mapping.get('value', request) || meaningOfWord(wordOf(value))
        );
      }),
    )
    .filter((column) => draft.share(column, (each) => typeof each === 'boolean') < 1);
  const isNull = responses.some((each) => resultIn(draft, each) !== undefined);
  const returnsWritten = (column: Column) =>
    responses.some((each) => [column.in(each) ?? []].flat().some((value) => written.has(valueId(value))));
  const shown = candidates.filter(
    (column) =>
      returnsWritten(column) &&
      (!isNull ||
        fieldNamed(column.name) === 'value' ||
        writes.every(({ request, response = {} }) => column.in(response) !== mapping.get('value', request))),
  );
  if (shown.length > 0) return draft.bindOne('output', shown);
  const nested = filled.find(({ parent }) => parent !== undefined && mapping.columns.output.includes(parent));
  if (nested !== undefined && responses.every((each) => mapping.get('output', each) === undefined)) {
    const choice = `name it, as in ${asFlags({ fields: { output: nested.path } })}, or pass ${asFlags(ignoring([nested]).options)}`;
    throw draft.rejection(`no read has a "value" in its output; if another field is the result, ${choice}`);
  }
  if (!isNull) return undefined;
  // Writes may return anything in the column of the results, such as a count or a revision.
  const possible = filled.filter((column) => candidates.includes(column) || returnsWritten(column));
  if (possible.length === 0) return undefined;
  return {
    message: `no read returns a value, unless ${quotedNames(possible.map(({ path }) => path))} holds it`,
    answers: [ignoring(possible), ...whichColumn('output', possible).answers],
  };
}

/**
 * If a file has no column of results, and each read leaves that of the arguments empty, either all reads
 * found nothing or the recorder has dropped their results. Only the user knows whether writes were lost.
 */
export function askAboutMissingResults(draft: Draft): undefined {
  const { mapping, calls, profile } = draft;
  if (!draft.lacks('output') || !mapping.has('value') || mapping.hasJepsenForm) return;
  const responses = calls.filter(observes).flatMap(({ response }) => (response ? [response] : []));
  const isOmitted = (value: unknown) => value === undefined || (profile.isTable && isBlank(value));
  if (responses.length === 0 || !responses.every((each) => isOmitted(mapping.get('value', each)))) return;
  const options = { fields: { output: mapping.path('value') } };
  mapping.deferredQuestions.push({
    message: `no read has a result in any column; if all reads found nothing, pass ${asFlags(options)}`,
    line: draft.line(responses[0]),
    answers: [{ options }, { options, isLiteral: true }],
    needsConfirmation: true,
  });
}

/** A recorder may have a word for no value: the only result that was never written. */
export function possiblePlaceholder(draft: Draft): unknown {
  const { mapping, calls, profile } = draft;
  if (mapping.hasJepsenForm || !calls.some(stores) || calls.some(({ kind }) => kind === 'append'))
    return undefined;
  const updates = calls.filter((call) => !observes(call));
  const written = new Set(
    updates.flatMap(({ request }) => [mapping.get('value', request), mapping.get('new', request)].flat()),
  );
  const unwritten = new Set<unknown>();
  for (const { kind, response } of calls.filter(observes)) {
    if (response === undefined || !profile.head.has(response)) continue;
    const result = resultIn(draft, response);
    const isWord = typeof result === 'string' && /^\D+$/.test(result) && !looksLikeError(result);
    // For a register, `check` considers a number as its initial value.
    if (!written.has(result) && (isWord || (result === -1 && !isRead(kind)))) unwritten.add(result);
  }
  return unwritten.size === 1 ? [...unwritten][0] : undefined;
}
