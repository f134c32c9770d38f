/** Arranges the facts before a failure in at most two sentences, in time order. */
import type { ConclusionInput, Fact, Story } from '../facts.ts';
import { clauseOf } from './clauses.ts';
import { faultCounts } from './faults.ts';
import { sentence } from './phrases.ts';

/** While a sentence is longer than this, minor facts are left out. */
const SENTENCE_CHARS_MAX = 175;

export function leadingSentences(story: Story, input: ConclusionInput): string[] {
  // A log line may be incidental, and a step-down means little by itself, so they displace no other fact.
  // The quoted error of an operation does not count towards the length, so a long error displaces no fact.
  const facts = story.facts
    .filter(({ kind }) => kind !== 'log' && kind !== 'step-down')
    .map((fact) => (fact.kind === 'operation' ? { ...fact, error: undefined } : fact));
  const index = story.facts.findLastIndex(isMinor);
  if (index < 0 || facts.length <= 2 || longest(arranged({ ...story, facts }, input)) <= SENTENCE_CHARS_MAX)
    return arranged(story, input);
  return leadingSentences({ ...story, facts: story.facts.toSpliced(index, 1) }, input);
}

export function withUnknownCause(sentences: readonly string[]): string[] {
  const last = sentences.at(-1);
  if (last === undefined) return ['The cause is not known.'];
  return sentences.with(-1, `${last.replace(/\.$/, '')}; the cause in the code is not known.`);
}

function isMinor(fact: Fact): boolean {
  if (fact.kind === 'election') return fact.rival === undefined;
  return fact.kind === 'operation' || fact.kind === 'overlap';
}

function longest(sentences: readonly string[]): number {
  return Math.max(...sentences.map(({ length }) => length));
}

/** Splits the clauses where the two sentences are most alike in length. */
function arranged({ facts, candidates }: Story, input: ConclusionInput): string[] {
  // A fault that a response or a log line triggered has the same time, and comes second.
  const ordered = facts.toSorted(
    (a, b) => a.atMs - b.atMs || Number(a.kind === 'fault') - Number(b.kind === 'fault'),
  );
  const clauses = ordered.map(
    (fact, i) => clauseOf(fact, ordered[i - 1], input) + evidenceNote(fact, ordered, candidates),
  );
  const splits = clauses.map((_, i) =>
    [clauses.slice(0, i + 1), clauses.slice(i + 1)]
      .filter((part) => part.length > 0)
      .map((part) => sentence(joined(part), input.nodes)),
  );
  return splits.sort((a, b) => longest(a) - longest(b))[0] ?? [];
}

/** Marks each fault that no experiment has confirmed, and each that an earlier clause has already counted. */
function evidenceNote(fact: Fact, facts: readonly Fact[], candidates: Story['candidates']): string {
  if (fact.kind !== 'fault') return '';
  if (fact.isConfirmed) return facts.some(({ kind }) => kind === 'faults') ? ' (one of these faults)' : '';
  if (fact !== facts.find((each) => each.kind === 'fault' && !each.isConfirmed))
    return ' (also not confirmed as the cause)';
  const among = candidates.length > 1 ? `among ${faultCounts(candidates)}, ` : '';
  return ` (${among}not confirmed as the cause)`;
}

function joined(clauses: readonly string[]): string {
  const isSimple = clauses.length === 2 && !clauses.some((clause) => /, | and /.test(clause));
  return clauses.join(isSimple ? ', and ' : '; ');
}
