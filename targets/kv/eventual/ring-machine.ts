/**
 * The ring as the state machine of a Raft group. Each step names the epoch that it expects, so a delayed or
 * duplicate step has no effect. One node joins or leaves at a time:
 *
 *   join:   joining → member, once it has all of its partitions
 *   leave:  leaving → emptying, once the new owners are ready → removed, once all its data is handed off
 */
import { assert, type Capture, type Codec, Reader, Writer, wholeCapture, wire } from '../../../src/index.ts';
import type { StateMachine } from '../../raft/system.ts';
import type { Member, Phase, RingState } from './ring.ts';
import { Ring, type RingOptions, ringState } from './ring.ts';

const { oneOf, record, uint } = wire;

/**
 * `bootstrap` makes all nodes members. `ready`: the node has received its new partitions. `empty`: the node
 * has handed off all its data.
 */
export interface RingStep {
  readonly f: 'bootstrap' | 'join' | 'leave' | 'ready' | 'empty';
  readonly node: number;
  readonly epoch: number;
}

export const ringStep: Codec<RingStep> = record({
  f: oneOf(['bootstrap', 'join', 'leave', 'ready', 'empty'] as const),
  node: uint,
  epoch: uint,
});

const NOTHING = new Uint8Array(0);

export class RingMachine implements StateMachine {
  readonly #options: RingOptions;
  /** Null until the first leader bootstraps the ring. */
  state: RingState | null = null;

  constructor(options: RingOptions) {
    this.#options = options;
  }

  apply(command: Uint8Array): Uint8Array {
    this.state = this.#after(ringStep.decode(new Reader(command)));
    return NOTHING;
  }

  /** True if applying the step would change the state. */
  wouldChange(step: RingStep): boolean {
    return this.#after(step) !== this.state;
  }

  #after({ f, node, epoch }: RingStep): RingState | null {
    const { state } = this;
    if (epoch !== (state?.epoch ?? 0)) return state;
    if (f === 'bootstrap') return this.#initialRing();
    if (state === null) return null;
    const { members, nextReplicaId } = state;
    const phase = members.find((each) => each.node === node)?.phase;
    const isStable = members.every((each) => each.phase === 'member');
    if (f === 'join' && isStable && phase === undefined)
      return this.#completeIfReady(
        changed(state, [...members, { node, replicaId: nextReplicaId, phase: 'joining' }]),
      );
    if (f === 'leave' && isStable && phase === 'member' && members.length > 1)
      return this.#completeIfReady(changed(state, withPhase(members, node, 'leaving')));
    const isMoving = members.some((each) => each.phase === 'joining' || each.phase === 'leaving');
    if (f === 'ready' && isMoving && !state.ready.includes(node))
      return this.#completeIfReady({ ...state, ready: [...state.ready, node] });
    if (f === 'empty' && phase === 'emptying')
      return changed(
        state,
        members.filter((each) => each.node !== node),
      );
    return state;
  }

  #initialRing(): RingState {
    const members = this.#options.nodes.map(
      (_, node): Member => ({ node, replicaId: node, phase: 'member' }),
    );
    return { epoch: 1, members, ready: [], nextReplicaId: members.length };
  }

  /** Completes the change once every node that gains partitions is ready. */
  #completeIfReady(state: RingState): RingState {
    const { members, ready } = state;
    if (!new Ring(state, this.#options).gainers().every((each) => ready.includes(each))) return state;
    const next: Partial<Record<Phase, Phase>> = { joining: 'member', leaving: 'emptying' };
    return changed(
      state,
      members.map((each) => ({ ...each, phase: next[each.phase] ?? each.phase })),
    );
  }

  query(): Uint8Array {
    return NOTHING;
  }

  readonly sizeBytes = 0;

  capture(): Capture {
    const writer = new Writer(256);
    if (this.state !== null) ringState.encode(this.state, writer);
    return wholeCapture(writer.bytesCopy());
  }

  clear(): void {
    this.state = null;
  }

  restore(part: Uint8Array): void {
    if (part.length > 0) this.state = ringState.decode(new Reader(part));
  }
}

function withPhase(members: readonly Member[], node: number, phase: Phase): Member[] {
  return members.map((each) => (each.node === node ? { ...each, phase } : each));
}

function changed(state: RingState, members: readonly Member[]): RingState {
  assert(members.filter(({ phase }) => phase !== 'member').length <= 1, 'members change one at a time');
  assert(members.length > 0, 'the last member cannot leave');
  const nextReplicaId = Math.max(state.nextReplicaId, ...members.map(({ replicaId }) => replicaId + 1));
  return { epoch: state.epoch + 1, members, ready: [], nextReplicaId };
}
