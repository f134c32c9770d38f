/** The runtime of instrumented code. It counts branches, and applies a patch at one site. */
import { FaultlineError } from '../../core/errors.ts';
import type {
  ApplicablePatch,
  Coverage,
  Experiment,
  PatchKind,
  ProbeSite,
  SiteKind,
} from '../blame/experiment.ts';
import { HOOK, LIST_METHODS } from './sites.ts';

const NO_SITE = -1;
/** Minutes of work, and still a small integer. */
const STEPS_MAX = 2_000_000_000;
/** What `larger` turns zero into; most such numbers are milliseconds. */
const LARGER_THAN_ZERO = 1000;
/** Moves a bound past equality, and no further if the numbers are integers. */
const EPSILON = 0.001;

/** A branch number is twice its site number, plus one if the condition held or there was a result. */
export class Probes {
  readonly sites: ProbeSite[] = [];
  /** The number of the first site of each module. */
  readonly #modules = new Map<string, number>();
  #counts = new Uint32Array(0);
  /** The patches that would change each branch; null unless they are requested. */
  #applicable: Map<number, Set<PatchKind>> | null = null;
  /** The sites that a node has executed; collected with the patches. */
  readonly #inNodes = new Set<number>();
  #isNodeTurn = false;
  #isSuspended = false;
  #patched = NO_SITE;
  #kind: PatchKind = 'skipped';
  #skewMs = 0;
  #stepsMax = STEPS_MAX;
  #stepsLeft = STEPS_MAX;

  /** Makes this the runtime of modules that are loaded from now on. */
  install(): void {
    Object.defineProperty(globalThis, HOOK, { configurable: true, value: this });
  }

  /** Before each run. */
  begin({ patch, detail, stepsMax = STEPS_MAX }: Omit<Experiment, 'run'>): void {
    this.#stepsMax = Math.min(stepsMax, STEPS_MAX);
    this.#stepsLeft = this.#stepsMax;
    this.#counts = new Uint32Array(2 * this.sites.length);
    this.#applicable = detail === 'patches' ? new Map() : null;
    this.#patched = patch === undefined ? NO_SITE : this.sites.findIndex(({ id }) => id === patch.site.id);
    this.#kind = patch?.kind ?? 'skipped';
    this.#skewMs = 0;
    this.#isNodeTurn = false;
    this.#inNodes.clear();
  }

  /**
   * Before and after each turn. Throws again if the steps are used up, because the program may have caught
   * it.
   */
  turn(skewMs: number, isOfNode = false): void {
    if (this.#stepsLeft < 0) throw endless();
    this.#skewMs = skewMs;
    this.#isNodeTurn = isOfNode;
  }

  /** Runs code that checks the program. It is neither counted nor patched: that would only hide a failure. */
  suspended<T>(fn: () => T): T {
    const outer = this.#isSuspended;
    this.#isSuspended = true;
    try {
      return fn();
    } finally {
      this.#isSuspended = outer;
    }
  }

  get steps(): number {
    return this.#stepsMax - this.#stepsLeft;
  }

  coverage(): Coverage {
    const coverage: Record<string, number> = {};
    for (const [branch, count] of this.#counts.entries())
      if (count > 0) coverage[this.#nameOf(branch)] = count;
    return coverage;
  }

  /** The patches that would have changed the run. */
  patches(): ApplicablePatch[] {
    return this.sites.flatMap((site, number) => {
      const both = [2 * number, 2 * number + 1];
      const kindsOf = (branch: number) => [...(this.#applicable?.get(branch) ?? [])];
      const kinds = new Set(both.flatMap(kindsOf));
      // In this run, negating a constant condition is the same as forcing it.
      if (!kinds.has('true') || !kinds.has('false')) kinds.delete('negated');
      return [...kinds].map((kind) => {
        const branches = both.filter((branch) => kindsOf(branch).includes(kind));
        const isInClient = !this.#inNodes.has(number);
        return { site, kind, branches: branches.map((branch) => this.#nameOf(branch)), isInClient };
      });
    });
  }

  #nameOf(branch: number): string {
    return `${this.sites[branch >> 1]!.id}${branch % 2 === 1 ? '+' : '-'}`;
  }

  // ---- called by instrumented code --------------------------------------------------------------

  /** Returns the number of the first site. A simulated Node program evaluates its modules at every start. */
  add(module: string, sites: () => readonly ProbeSite[]): number {
    if (!this.#modules.has(module)) {
      this.#modules.set(module, this.sites.length);
      for (const site of sites()) this.sites.push(site);
    }
    return this.#modules.get(module)!;
  }

  skips(site: number): boolean {
    return this.#takes(2 * site + 1, undefined, undefined);
  }

  test(site: number, value: unknown): unknown {
    return this.#takes(2 * site + (value ? 1 : 0), value, undefined)
      ? replaced(this.#kind, value, null)
      : value;
  }

  result(site: number, value: unknown, argument?: unknown): unknown {
    const isTruthy = Array.isArray(value) ? value.length > 0 : value;
    const isPatched = this.#takes(2 * site + (isTruthy ? 1 : 0), value, argument);
    return isPatched ? replaced(this.#kind, value, argument) : value;
  }

  /** `direction` is the sign of the change that makes equality count the other way. */
  bound(site: number, value: unknown, direction: number): unknown {
    const isPatched = this.#takes(2 * site + 1, value, undefined);
    return isPatched && typeof value === 'number' ? value + direction * EPSILON : value;
  }

  list(site: number, list: unknown): unknown {
    return this.skips(site) ? Object.fromEntries(LIST_METHODS.map((name) => [name, () => list])) : list;
  }

  clock(site: number, timeMs: number): number {
    return this.#takes(2 * site + 1, this.#skewMs, undefined) ? timeMs - this.#skewMs : timeMs;
  }

  /** Whether it is patched. */
  #takes(branch: number, value: unknown, argument: unknown): boolean {
    if (--this.#stepsLeft < 0) throw endless();
    if (this.#isSuspended) return false;
    this.#counts[branch]!++;
    if (this.#applicable !== null) {
      const kinds = this.#applicable.get(branch) ?? new Set();
      for (const kind of patchKindsOf(this.sites[branch >> 1]!.kind, value, argument)) kinds.add(kind);
      this.#applicable.set(branch, kinds);
      if (this.#isNodeTurn) this.#inNodes.add(branch >> 1);
    }
    return branch >> 1 === this.#patched;
  }
}

function endless(): FaultlineError {
  return new FaultlineError('endless-run', 'the patched program does not terminate');
}

/** The patches that change this value. */
function patchKindsOf(kind: SiteKind, value: unknown, argument: unknown): PatchKind[] {
  if (kind === 'loop') return [];
  if (kind === 'step' || kind === 'part') return ['skipped'];
  if (kind === 'clock') return value === 0 ? [] : ['true-time'];
  if (kind === 'bound') return Number.isInteger(value) ? ['boundary'] : [];
  if (kind === 'test' || typeof value === 'boolean') return [value ? 'false' : 'true', 'negated'];
  if (typeof value === 'number' && !Number.isFinite(value)) return ['zero'];
  if (typeof value === 'number') return value === 0 ? ['larger'] : ['zero', 'half', 'larger'];
  if (value === null || value === undefined) return [];
  const same: PatchKind[] = value !== argument && hasSameShape(value, argument) ? ['argument'] : [];
  if (Array.isArray(value)) return value.length === 0 ? same : ['empty', ...same];
  return ['null', ...same];
}

function hasSameShape(one: NonNullable<unknown>, other: unknown): boolean {
  if (one.constructor !== other?.constructor) return false;
  return one.constructor !== Object || Object.keys(one).every((key) => key in (other as object));
}

function replaced(kind: PatchKind, value: unknown, argument: unknown): unknown {
  switch (kind) {
    case 'true':
    case 'false':
      return kind === 'true';
    case 'negated':
      return !value;
    case 'zero':
      return 0;
    case 'half':
      return Math.floor(Number(value) / 2);
    case 'larger':
      return 2 * Number(value) || LARGER_THAN_ZERO;
    case 'empty':
      return [];
    case 'argument':
      return argument;
    default:
      return null;
  }
}
