/** Finds two records that certainly had the same value of a unique field at the same moment. */
import { NEVER } from '../linearizable/index.ts';
import type { Finding } from './explain.ts';
import { type Access, earliest, isObservation } from './operations.ts';

/** A record had the value when `proof` completed or earlier, and kept it at least up to the index `until`. */
interface Holder {
  readonly id: string;
  readonly proof: Access;
  readonly until: number;
}

export class UniqueValues {
  readonly #field: string;
  /** The creates of each mark, in the order of invocation. */
  readonly #rivals = new Map<unknown, Access[]>();
  readonly #holders = new Map<unknown, Holder[]>();

  constructor(field: string, creates: readonly Access[]) {
    this.#field = field;
    for (const create of creates) {
      const mark = create.fields![field];
      if (mark !== undefined) this.#rivals.set(mark, [...(this.#rivals.get(mark) ?? []), create]);
    }
  }

  /** Adds a record, and returns its conflicts with those added before. */
  add(id: string, accesses: readonly Access[], mayLag: (access: Access) => boolean): Finding[] {
    const field = this.#field;
    const findings: Finding[] = [];
    for (const mark of new Set(accesses.map(({ fields }) => fields?.[field]))) {
      const rivals = this.#rivals.get(mark);
      const holder = rivals && this.#holder(id, accesses, rivals[0]!, mayLag);
      if (holder === undefined) continue;
      const others = this.#holders.get(mark) ?? [];
      this.#holders.set(mark, [...others, holder]);
      const other = others.find(({ proof, until }) => proof.end < holder.until && holder.proof.end < until);
      if (other === undefined) continue;
      const [culprit, against] = [holder.proof, other.proof];
      const support = (): Access[] =>
        rivals!.filter((rival) => [culprit, against].some((proof) => mayStemFrom(proof, rival)));
      const otherId = other.id;
      findings.push({
        type: 'duplicate-unique-value',
        form: 'shared',
        id,
        otherId,
        culprit,
        against,
        field,
        support,
      });
    }
    return findings;
  }

  #holder(
    id: string,
    accesses: readonly Access[],
    firstRival: Access,
    mayLag: (access: Access) => boolean,
  ): Holder | undefined {
    const field = this.#field;
    const mark = firstRival.fields![field];
    const having = accesses.filter(({ kind, fields }) => kind !== 'update' && fields?.[field] === mark);
    const proof = earliest(having);
    if (proof === undefined) return undefined;
    const from = proof.kind === 'create' ? proof.op : firstRival.op;
    const releases = accesses.filter(
      ({ kind, end }) => (kind === 'delete' || kind === 'update') && end > from,
    );
    const last = having.findLast((access) => isObservation(access) && !mayLag(access));
    // A value that a later create or update may have brought back was not held all the time.
    const isHeldOnce =
      this.#rivals.get(mark)!.filter((rival) => last && mayStemFrom(last, rival)).length === 1 &&
      having.every((access) => last && mayStemFrom(last, access)) &&
      releases.every(({ kind }) => kind === 'delete');
    return { id, proof, until: Math.max(releases[0]?.op ?? NEVER, isHeldOnce ? last!.op : 0) };
  }
}

function mayStemFrom(seen: Access, source: Access): boolean {
  return (
    isObservation(seen) &&
    Object.entries(seen.fields!).every(([field, mark]) => source.fields![field] === mark)
  );
}
