/** Makes runs of an instrumented program: with a patch, or while its ways are counted. */
import { isDeepStrictEqual } from 'node:util';
import { Catalog } from '../../catalog.ts';
import { FaultlineError } from '../../core/errors.ts';
import { type History, NONE } from '../../core/history.ts';
import { nodeIds } from '../../core/scenario.ts';
import type { Turn } from '../../core/turn.ts';
import { BROKEN, type Experiment, type Observed, type Period } from '../../rca/blame/probe.ts';
import { scenesOf } from '../../rca/blame/scenes.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { run } from '../../run.ts';
import type { BlameOrder } from '../blame-lab.ts';
import { CloseUp } from './close-up.ts';
import { Spans } from './spans.ts';

export class ChangedRuns {
  readonly #catalog = new Catalog();
  readonly #spans = new Spans();
  #failing: BlameOrder['failing'] | null = null;
  /** When that run had its turns. */
  readonly #failingNs = new Set<number>();

  constructor() {
    this.#spans.install();
  }

  async answer({ failing, experiment }: BlameOrder): Promise<Observed> {
    // This also loads the program, whose sites must be known before one is counted or patched.
    if (!isDeepStrictEqual(failing, this.#failing)) {
      this.#failing = failing;
      this.#failingNs.clear();
      await this.#run({ run: failing }, ({ timeNs }) => this.#failingNs.add(timeNs));
    }
    const before = this.#failingNs;
    const timesNs = new Set<number>();
    try {
      const seen = await this.#run(experiment, ({ timeNs }) => timesNs.add(timeNs));
      const common = [...timesNs].filter((timeNs) => before.has(timeNs)).length;
      return { ...seen, drift: 1 - common / Math.max(1, before.size, timesNs.size) };
    } catch (thrown) {
      // A patched program may answer anything, also what no client or checker is prepared for.
      if (thrown instanceof FaultlineError || experiment.patch !== undefined) return BROKEN;
      throw thrown;
    }
  }

  async #run(experiment: Experiment, tell: (turn: Turn) => void): Promise<Omit<Observed, 'drift'>> {
    const { phasesNs, pivot } = experiment;
    const { scenario, plan, failure } = experiment.run;
    const spans = this.#spans;
    const nodes = new Set(nodeIds(scenario.nodes));
    const closeUp = pivot && new CloseUp(spans);
    let phase = 0;
    const onTurn = (turn: Turn | null) => {
      if (turn === null) return spans.leave();
      tell(turn);
      closeUp?.take(turn);
      while (turn.timeNs >= (phasesNs?.[phase] ?? Number.POSITIVE_INFINITY)) phase++;
      if (nodes.has(turn.on)) spans.enter(phase, turn);
    };
    spans.begin(experiment, closeUp?.hear);
    const { results, history, trace } = await run({ scenario, plan, catalog: this.#catalog, onTurn });
    const [anomaly] = anomaliesLike(failure, results);
    const witness = periodsOf(history, anomaly?.ops ?? []);
    return {
      fails: anomaly !== undefined,
      isSound: results.every(({ valid }) => valid !== false),
      answered: answeredIn(history),
      usage: spans.usage(),
      traceHash: trace!.hash,
      ...(phasesNs && { spectrum: spans.spectrum() }),
      ...(closeUp && { ways: closeUp.ways(scenesOf(closeUp.turns, witness, pivot)) }),
    };
  }
}

function answeredIn(history: History): number {
  let answered = 0;
  for (let i = 0; i < history.length; i++) if (history.isClient(i) && history.typeAt(i) === 'ok') answered++;
  return answered;
}

function periodsOf(history: History, invocations: readonly number[]): Period[] {
  return invocations
    .filter((index) => history.pairOf(index) !== NONE)
    .map((index) => ({ fromNs: history.timeNsAt(index), toNs: history.timeNsAt(history.pairOf(index)) }));
}
