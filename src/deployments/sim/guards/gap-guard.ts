/**
 * Keeps a gap of the simulator from counting against a native node. Most programs fall back when a call is
 * refused, so only a refusal that the node has never been seen to survive can explain its failure.
 */

import { BadInputError, withAdvice } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { CheckResult } from '../../../core/verdict/verdict.ts';
import type { Launcher, Refusal } from '../../../runtimes/program-runtime.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { crossCheckAdvice, type GapContext, LOCAL_PROGRAMS, listed } from './gap-hint.ts';

/** A started node that runs for this long after a refusal has survived it. */
const SURVIVAL_NS = 1e9;

export class GapGuard {
  readonly #world: SimWorld;
  readonly #launcher: Launcher;
  readonly #context: GapContext;
  /** The names of refusals. A node has no entry until it is ready: an earlier failure is unknown anyway. */
  readonly #survived = new Map<NodeId, Set<string>>();
  /** The nodes whose present incarnation has started. */
  readonly #started = new Set<NodeId>();

  constructor(world: SimWorld, launcher: Launcher, context: GapContext = LOCAL_PROGRAMS) {
    this.#world = world;
    this.#launcher = launcher;
    this.#context = context;
    world.observers.push({
      afterTurn: () => {},
      onHappening: ({ id }, { kind }) => (kind === 'killed' || kind === 'exited') && this.#onEnd(id),
    });
  }

  /** The node has opened its port, if it has one. */
  onStarted(node: NodeId): void {
    this.#started.add(node);
  }

  /** The node can serve clients, so it has survived all of its refusals. */
  onReady(node: NodeId): void {
    this.onStarted(node);
    const names = this.#refusedCalls(node).map(({ name }) => name);
    this.#survived.set(node, new Set([...(this.#survived.get(node) ?? []), ...names]));
  }

  /** The error that ends the run, if a refusal may have caused the failure that `predicate` describes. */
  errorFor(node: NodeId, predicate: string): BadInputError | undefined {
    this.#noteSurvivals(node);
    const survived = this.#survived.get(node);
    const suspects = this.#refusedCalls(node).filter(({ name }) => survived?.has(name) === false);
    if (suspects.length === 0) return undefined;
    const noun = this.#context.areServices ? 'service' : 'node';
    const error = new BadInputError(
      'not-simulated',
      `${noun} ${node} cannot be simulated: the simulator ${listed('refused', 'call', suspects)}, ` +
        `and the ${noun} then ${predicate}`,
    );
    return withAdvice(error, `use --on ${this.#context.crossCheckOn}`);
  }

  /** Names the refused calls, for a run that is invalid. */
  get result(): CheckResult | undefined {
    const all = this.#world.nodes.flatMap(
      (node) => this.#launcher.refusalsOf?.(this.#world.machine(node)) ?? [],
    );
    const [refused] = listed('refused', 'call', all);
    if (refused === undefined) return undefined;
    const advice = `programs usually fall back; ${crossCheckAdvice(this.#context.crossCheckOn)}`;
    return {
      checker: 'simulator-gaps',
      valid: true,
      summary: `a note, not a check: the simulator ${refused}; ${advice}`,
      anomalies: [],
      stats: { qualifiesFailure: true },
    };
  }

  #onEnd(node: NodeId): void {
    this.#noteSurvivals(node);
    this.#started.delete(node);
  }

  #noteSurvivals(node: NodeId): void {
    if (!this.#started.has(node)) return;
    for (const { name, metNs } of this.#refusedCalls(node))
      if (this.#world.nowNs - metNs! >= SURVIVAL_NS) this.#survived.get(node)?.add(name);
  }

  /**
   * The refused calls of the latest incarnation. Missing paths are left out, because crash handlers look for
   * many.
   */
  #refusedCalls(node: NodeId): Refusal[] {
    const all = this.#launcher.refusalsOf?.(this.#world.machine(node)) ?? [];
    return all.filter(({ kind, metNs }) => kind === 'call' && metNs !== undefined);
  }
}
