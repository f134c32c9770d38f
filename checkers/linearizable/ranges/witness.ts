/**
 * Minimizes an illegal excerpt: first its keys, then its calls, as `../witness.ts` does.
 * Every step only admits more orders, and is kept only if the search still finds none.
 */
import { type Call, isMandatory, optional } from '../calls.ts';
import { type Part, restrictedPart } from '../parts.ts';
import type { Outcome } from '../search-result.ts';
import { ILLEGAL } from '../semantics.ts';
import { prefixOf, Shrinking, type Witness } from '../witness.ts';
import { type Excerpt, excerptFor } from './excerpt.ts';
import type { Projection } from './projection.ts';
import { RangeSearch } from './search.ts';

/** Optional appends and cas combine in many ways, so a witness with more of them keeps its barriers. */
const COMPOUNDING_MAX = 16;

/** The witness of an illegal excerpt, and the part that consists of the witness's keys. */
export function excerptWitness(
  projection: Projection,
  excerpt: Excerpt,
  stepsMax: number,
): { readonly part: Part; readonly witness: Witness } {
  const minimizer = new Minimizer(projection, excerpt, stepsMax);
  const last = minimizer.minimize();
  const { calls, keys, barriers } = minimizer.excerpt;
  const { key, semantics } = projection.part;
  const touching = projection.part.calls.filter((call) => projection.touches(call, keys));
  const names = projection.names.filter((_, i) => keys.has(i));
  const part = restrictedPart({ key, semantics, calls: touching }, names);
  const byIndex = new Map(part.calls.map((call) => [call.call, call]));
  const inPart = ({ call }: Call): Call => byIndex.get(call)!;
  const before = calls.map((call) => (call.call === last.call ? optional(call) : call));
  const search = new RangeSearch(projection, { calls: before, keys, barriers });
  const order = search.run(stepsMax) === 'legal' ? search.order().map(inPart) : [];
  const from = part.semantics.codeOf(startState(projection, minimizer.excerpt));
  const witness: Witness = {
    calls: calls.filter(isMandatory).map(inPart),
    optional: calls.filter((call) => !isMandatory(call)).map((call) => optional(inPart(call))),
    last: inPart(last),
    minimal: minimizer.isMinimal,
    order,
    from,
    state: order.reduce((state, { cls }) => part.semantics.step(state, cls), from),
    barriers: barriers.map(inPart),
    sources: outsideSources(projection, minimizer.excerpt).map(inPart),
    steps: minimizer.steps + search.steps,
  };
  return { part, witness };
}

/** The state before the excerpt, in the model that is restricted to its keys. */
function startState(projection: Projection, { keys, barriers }: Excerpt): unknown {
  const starts = projection.startValues(barriers);
  const entries: [string, unknown][] = [];
  for (const key of keys) {
    const semantics = projection.semantics[key]!;
    const value = starts.get(key) ?? semantics.init;
    if (keys.size === 1) return semantics.valueOf(value);
    if (value !== semantics.init) entries.push([projection.names[key]!, semantics.valueOf(value)]);
  }
  return Object.fromEntries(entries);
}

/** The optional writes that supply what a mandatory call saw, but began only during that call. */
function outsideSources({ classes, semantics }: Projection, { calls }: Excerpt): Call[] {
  const mandatory = calls.filter(isMandatory);
  const supplies = (write: Call, reader: Call): boolean => {
    if (write.call < reader.call || write.call > reader.ret) return false;
    const { key, cls } = classes[write.cls]![0]!;
    const own = semantics[key]!;
    const read = classes[reader.cls]!.find((each) => each.key === key);
    const needs = read === undefined ? ILLEGAL : own.needsOf(read.cls);
    if (needs === ILLEGAL) return false;
    if (own.hasEffect(cls)) return own.setsOf(cls) === needs;
    const { model, init } = own;
    return model.growthText!(own.valueOf(needs)).includes(model.growthText!(own.stepValue(init, cls)));
  };
  return calls.filter((call) => !isMandatory(call) && mandatory.some((reader) => supplies(call, reader)));
}

class Minimizer {
  /** Always illegal. */
  excerpt: Excerpt;
  isMinimal = true;
  steps = 0;
  readonly #projection: Projection;
  readonly #stepsMax: number;

  constructor(projection: Projection, excerpt: Excerpt, stepsMax: number) {
    this.#projection = projection;
    this.#stepsMax = stepsMax;
    this.excerpt = this.#restricted(excerpt, excerpt.keys);
  }

  /** Returns the call that cannot be linearized. */
  minimize(): Call {
    const { semantics } = this.#projection.part;
    this.#shrinkKeys();
    const first = this.#cutAtFirstFailure();
    this.#shrink(first, 'reads');
    // Fewer reads allow fewer keys and later barriers.
    this.#shrinkKeys();
    const { calls, barriers } = this.excerpt;
    const reads = calls.filter(
      (call) => call === first || (semantics.isPure(call.cls) && !barriers.includes(call)),
    );
    if (reads.length > 0) this.#adoptIfIllegal(excerptFor(this.#projection, reads, this.excerpt.keys));
    const last = this.#cutAtFirstFailure();
    this.#shrink(last, 'writes');
    if (this.excerpt.barriers.length === 0) return last;
    const plain = this.#withoutBarriers(last);
    const compounding = plain.calls.filter(({ cls }) => {
      const own = this.#projection.classes[cls]![0]!;
      return !semantics.isPure(cls) && !this.#projection.semantics[own.key]!.overwrites(own.cls);
    });
    if (compounding.length <= COMPOUNDING_MAX && this.#adoptIfIllegal(plain)) {
      this.#shrink(last, 'reads');
      this.#shrink(last, 'writes');
    }
    return last;
  }

  #shrinkKeys(): void {
    for (const key of this.excerpt.keys) {
      const others = new Set(this.excerpt.keys);
      others.delete(key);
      this.#adoptIfIllegal(this.#restricted(this.excerpt, others));
    }
  }

  #restricted({ calls, barriers }: Excerpt, keys: ReadonlySet<number>): Excerpt {
    const touches = (call: Call): boolean => this.#projection.touches(call, keys);
    return { calls: calls.filter(touches), keys, barriers: barriers.filter(touches) };
  }

  /** Restores the writes before the barriers, as optional calls, so that a barrier can be spared. */
  #withoutBarriers(last: Call): Excerpt {
    const { semantics, calls: all } = this.#projection.part;
    const { keys } = this.excerpt;
    const kept = new Set(this.excerpt.calls.filter(isMandatory).map(({ call }) => call));
    const calls = all
      .filter((call) => this.#projection.touches(call, keys))
      .map((call) => (kept.has(call.call) ? call : optional(call)));
    return { calls: prefixOf({ semantics, calls, last }), keys, barriers: [] };
  }

  /** Finds the shortest illegal prefix by bisection, and returns the call that ends it. */
  #cutAtFirstFailure(): Call {
    const { semantics } = this.#projection.part;
    const { calls, keys, barriers } = this.excerpt;
    const byReturn = calls.filter(isMandatory).sort((a, b) => a.ret - b.ret);
    // No call of a prefix observes a key whose barrier completes after that prefix.
    const prefix = (last: Call): Excerpt => ({
      calls: prefixOf({ semantics, calls, last }),
      keys,
      barriers: barriers.filter(({ ret }) => ret <= last.ret),
    });
    let legal = -1;
    let illegal = byReturn.length - 1;
    this.excerpt = prefix(byReturn[illegal]!);
    for (let tried = illegal - 1; tried > legal; tried = (legal + illegal) >> 1) {
      if (this.#adoptIfIllegal(prefix(byReturn[tried]!))) illegal = tried;
      else legal = tried;
    }
    return byReturn[illegal]!;
  }

  #shrink(last: Call, which: 'reads' | 'writes'): void {
    const { semantics } = this.#projection.part;
    const { calls, keys, barriers } = this.excerpt;
    const pinned = new Set([last, ...barriers].map(({ call }) => call));
    const isPure = which === 'reads';
    const shrinking = new Shrinking(calls, (weaker) => this.#outcome({ calls: weaker, keys, barriers }));
    shrinking.giveUp(
      (call) => isMandatory(call) && !pinned.has(call.call) && semantics.isPure(call.cls) === isPure,
      isPure ? () => undefined : optional,
    );
    this.excerpt = { calls: shrinking.calls, keys, barriers };
  }

  #adoptIfIllegal(excerpt: Excerpt): boolean {
    const isIllegal = this.#outcome(excerpt) === 'illegal';
    if (isIllegal) this.excerpt = excerpt;
    return isIllegal;
  }

  #outcome(excerpt: Excerpt): Outcome | 'spent' {
    // One hard trial must leave steps for the others.
    const stepsMax = (this.#stepsMax - this.steps) / 4;
    const search = stepsMax > excerpt.calls.length ? new RangeSearch(this.#projection, excerpt) : undefined;
    const outcome = search?.run(stepsMax) ?? 'spent';
    this.steps += search?.steps ?? 0;
    this.isMinimal &&= outcome === 'legal' || outcome === 'illegal';
    return outcome;
  }
}
