/** One stage on one worker: its operator and the state of its keys. */
import type { KeyContext, Operator, StreamEvent } from '../api/job.ts';
import { KeyedState, type Keys } from './keyed-state.ts';
import type { OutputHint } from './output-buffer.ts';

export interface StagePartOwner {
  /** Emits to the next stage or the output. */
  onEmit(event: StreamEvent, hint?: OutputHint): void;
}

export class StagePart implements KeyContext<unknown> {
  readonly keys: Keys;
  readonly #operator: Operator;
  readonly #owner: StagePartOwner;
  key = '';
  watermarkMs = Number.NEGATIVE_INFINITY;

  constructor(operator: Operator, owner: StagePartOwner, keys: Keys = new KeyedState(operator)) {
    this.#operator = operator;
    this.#owner = owner;
    this.keys = keys;
  }

  onEvent(event: StreamEvent): void {
    this.key = event.key;
    this.#operator.onEvent(event, this);
  }

  onWatermark(timeMs: number): void {
    if (timeMs <= this.watermarkMs) return;
    this.watermarkMs = timeMs;
    this.fireTimers();
  }

  fireTimers(): void {
    this.keys.fire(this.watermarkMs, (key, dueMs) => {
      this.key = key;
      this.#operator.onTimer?.(dueMs, this);
    });
  }

  // ---- KeyContext -------------------------------------------------------------------------------

  get state(): unknown {
    return this.keys.get(this.key);
  }

  set state(state: unknown) {
    this.keys.set(this.key, state);
  }

  emit(event: StreamEvent): void {
    this.#owner.onEmit(event, this.keys.outputHintOf(this.key));
  }

  at(timeMs: number): void {
    this.keys.addTimer(this.key, timeMs);
  }
}
