/**
 * Merges which functions of native programs have run. A seed skips only functions that earlier seeds have
 * reached, so the totals do not depend on how many seeds run at a time.
 */
import type { NativeProgram, ProgramCoverage } from '../../core/function-watch.ts';
import type { CoveredProgram } from '../../views/coverage.ts';
import { WAIT } from '../pool/batch.ts';
import type { SeedJob } from '../seeds/seed-loop.ts';

interface Totals {
  readonly program: NativeProgram;
  readonly unreached: Set<number>;
  isDisturbed: boolean;
}

export class ProgramTotals {
  /** By id. */
  readonly #programs = new Map<string, Totals>();

  add({ id, program, ran, isDisturbed }: ProgramCoverage): void {
    if (program !== undefined && !this.#programs.has(id))
      this.#programs.set(id, { program, unreached: new Set(program.functions.keys()), isDisturbed: false });
    const totals = this.#programs.get(id)!;
    totals.isDisturbed ||= isDisturbed === true;
    for (const index of ran) totals.unreached.delete(index);
  }

  /** Gives each job the functions that are unreached when it starts. */
  *watching(
    jobs: Iterable<SeedJob | typeof WAIT>,
    names?: readonly string[],
  ): Generator<SeedJob | typeof WAIT> {
    for (const job of jobs)
      yield job === WAIT ? WAIT : { ...job, watch: { names, unreached: this.#unreached } };
  }

  get #unreached(): Record<string, number[]> {
    return Object.fromEntries(
      [...this.#programs].map(([id, { unreached, isDisturbed }]) => [id, isDisturbed ? [] : [...unreached]]),
    );
  }

  /** The file names that no program has. */
  missing(names: readonly string[]): string[] {
    const known = [...this.#programs.values()].map(({ program }) => program.name);
    return names.filter((name) => !known.includes(name));
  }

  get summary(): CoveredProgram[] {
    return [...this.#programs.keys()].sort().map((id) => coveredProgram(this.#programs.get(id)!));
  }
}

function coveredProgram({ program: { file, functions }, unreached, isDisturbed }: Totals): CoveredProgram {
  if (isDisturbed || functions.length === 0)
    return { file, total: 0, ran: 0, neverRan: [], unmeasured: isDisturbed ? 'disturbed' : 'no-functions' };
  const neverRan = [...unreached].flatMap((index) => {
    const { name, ...source } = functions[index]!;
    return name === null ? [] : { name, ...source };
  });
  return { file, total: functions.length, ran: functions.length - unreached.size, neverRan };
}
