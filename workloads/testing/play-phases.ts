/** Plays a workload's load against mock clients, then its final reads, which may depend on the history. */
import {
  clients,
  type Generator,
  type GeneratorLike,
  History,
  nextOp,
  type PlayOptions,
  phases,
  playInto,
} from '../../src/index.ts';

export type FinalOf = (history: History) => GeneratorLike;

export function playPhases(load: GeneratorLike, finalOf: FinalOf, options: PlayOptions): History {
  const history = new History();
  const final: Generator = { op: (context) => nextOp(finalOf(history), context), update: () => final };
  return playInto(history, clients(phases(load, final)), options);
}
