/** Finds two records that certainly had the same value of a unique field at the same moment. */
import { NEVER } from '../linearizable/index.ts';
import type { Finding } from './explain.ts';
import { type Access, byInvocation, earliest, isObservation } from './operations.ts';

/** A record had the value when `proof` completed or earlier, and kept it at least up to the index `until`. */
interface Holder {
  readonly id: string;
  readonly proof: Access;
  readonly until: number;
}

/** The creates that wrote one value, in the order of invocation, and the records that had it. */
interface Contest {
  readonly mark: number | string;
  readonly rivals: Access[];
  readonly holders: Holder[];
}

/** What the weaker promises allow a record to do. */
export interface Leeway {
  mayLag(access: Access): boolean;
  /** An update may write back an old copy of the whole record. */
  readonly mayWriteBack: boolean;
}

export class UniqueValues {
  readonly #field: string;
  readonly #contests = new Map<unknown, Contest>();

  constructor(field: string, creates: readonly Access[]) {
    this.#field = field;
    for (const create of creates.toSorted(byInvocation)) {
      const mark = create.fields![field];
      if (mark === undefined) continue;
      if (!this.#contests.has(mark)) this.#contests.set(mark, { mark, rivals: [], holders: [] });
      this.#contests.get(mark)!.rivals.push(create);
    }
    for (const [mark, { rivals }] of this.#contests) if (rivals.length < 2) this.#contests.delete(mark);
  }

  /** Adds a record, and returns its conflicts with those added before. */
  add(id: string, accesses: readonly Access[], leeway: Leeway): Finding[] {
    const field = this.#field;
    const findings: Finding[] = [];
    const visited: Contest[] = [];
    for (const { fields } of accesses) {
      const contest = this.#contests.get(fields?.[field]);
      if (contest === undefined || visited.includes(contest)) continue;
      visited.push(contest);
      const own = this.#holders(id, accesses, contest, leeway);
      const { mark, rivals, holders } = contest;
      const holder = own.find((each) => holders.some((other) => overlap(each, other)));
      const other = holder && holders.find((each) => overlap(holder, each));
      holders.push(...own);
      if (holder === undefined || other === undefined) continue;
      const [culprit, against] = [holder.proof, other.proof];
      const support = (): Access[] =>
        rivals.filter((rival) => mayShow(culprit, rival) || mayShow(against, rival));
      findings.push({
        type: 'duplicate-unique-value',
        form: 'shared',
        id,
        otherId: other.id,
        culprit,
        against,
        field,
        mark,
        support,
      });
    }
    return findings;
  }

  #holders(
    id: string,
    accesses: readonly Access[],
    { mark, rivals }: Contest,
    { mayLag, mayWriteBack }: Leeway,
  ): Holder[] {
    // A list may omit the unique field, and still show whose record it is.
    const having = accesses.filter(
      (each) =>
        (each.kind !== 'update' && each.fields?.[this.#field] === mark) ||
        rivals.some((rival) => mayShow(each, rival)),
    );
    const proof = earliest(having);
    if (proof === undefined) return [];
    const from = proof.kind === 'create' ? proof.op : rivals[0]!.op;
    const mayChange = ({ kind, fields }: Access): boolean =>
      kind === 'update' && (mayWriteBack || Object.hasOwn(fields!, this.#field));
    const releases = accesses.filter(
      (each) => each.end > from && (each.kind === 'delete' || mayChange(each)),
    );
    // The other fields vouch for the unique one only if no update can have changed it.
    const mayHaveChanged = releases.some(mayChange);
    const last = having.findLast(
      (each) =>
        isObservation(each) && !mayLag(each) && (!mayHaveChanged || each.fields![this.#field] === mark),
    );
    const sources = rivals.filter((rival) =>
      having.some((each) => each.op === rival.op || mayShow(each, rival)),
    );
    // A later sighting proves that a release had no effect, unless another write may have restored the value.
    const mayRestore = ({ kind, fields }: Access): boolean =>
      kind === 'update' && (mayWriteBack || fields![this.#field] === mark);
    const isHeldOnce = sources.length === 1 && !releases.some(mayRestore);
    const first = { id, proof, until: Math.max(releases[0]?.op ?? NEVER, (isHeldOnce && last?.op) || 0) };
    // Whatever happened in between, the record had the value at some moment of the last sighting.
    return last === undefined || isHeldOnce ? [first] : [first, { id, proof: last, until: last.op }];
  }
}

function overlap(one: Holder, other: Holder): boolean {
  return one.proof.end < other.until && other.proof.end < one.until;
}

/** Whether an observation has fields, all of them as this create wrote them. */
function mayShow(access: Access, create: Access): boolean {
  const seen = isObservation(access) ? Object.entries(access.fields ?? {}) : [];
  return seen.length > 0 && seen.every(([field, mark]) => create.fields![field] === mark);
}
