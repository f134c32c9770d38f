/** A pod's container: a member on its volume. It starts after a delay, is probed, and may crash. */
import { type Env, scopedEnv } from '../../../src/index.ts';
import { type CancellableEnv, cancellableEnv } from '../cancellable-env.ts';
import type { Keys } from '../keys.ts';
import { MemberProgram } from '../member-program.ts';
import { type Member, type PodStatus, reportCondition } from '../members.ts';
import type { Message } from '../messages.ts';

/** A version with this suffix always crashes before its first probe. */
const BROKEN = /-broken$/;
const NOT_READY = { type: 'Ready', status: 'False' } as const;

export interface ContainerOptions {
  readonly member: Member;
  /** File name prefix of the volume. */
  readonly volume: string;
  readonly keys: Keys;
}

export class Container {
  readonly volume: string;
  /** The current contents of its secret. */
  keys: Keys;
  program: MemberProgram | null = null;
  isEnding = false;
  readonly #env: Env<Message>;
  readonly #member: Member;
  #scope: CancellableEnv<Message> | null = null;
  #isFailing = false;

  constructor(env: Env<Message>, { member, volume, keys }: ContainerOptions) {
    this.volume = volume;
    this.keys = keys;
    this.#member = member;
    this.#env = scopedEnv(env, { files: volume, wrap: (message: Message) => message });
  }

  /** Kills the program and starts it again after the delay. */
  restart(afterMs: number): void {
    this.kill();
    this.#scope = cancellableEnv(this.#env);
    const { env } = this.#scope;
    const { name, founders, version } = this.#member;
    env.after(afterMs, () => {
      this.#isFailing = BROKEN.test(version);
      if (!this.#isFailing) this.program = new MemberProgram(env, { name, founders, keys: () => this.keys });
    });
  }

  /** The pod status that a probe would observe. */
  status(): PodStatus {
    if (this.#isFailing) {
      const state = { waiting: { reason: 'CrashLoopBackOff' } };
      return { phase: 'Running', conditions: [NOT_READY], containerStatuses: [{ state }] };
    }
    if (this.program === null) return { phase: 'Pending', conditions: [NOT_READY] };
    const status = this.program.isReady ? 'True' : 'False';
    return {
      phase: 'Running',
      conditions: [{ type: 'Ready', status }, reportCondition(this.program.report())],
    };
  }

  /** Graceful shutdown. */
  end(done: () => void): void {
    if (this.isEnding) return;
    this.isEnding = true;
    const finish = () => {
      this.kill();
      done();
    };
    if (this.program === null) finish();
    else this.program.resign(finish);
  }

  kill(): void {
    this.#scope?.end();
    this.program = null;
  }
}
