/**
 * Every fault of a run passes through here, so that the system can ask for a time without them by running
 * `$ANTITHESIS_STOP_FAULTS SECONDS`. A fault that is due in that time is recorded as having had no effect.
 */

/** The program's name, in the directory of a container's assertion files. */
export const STOP_FAULTS = 'stop-faults';

/** The request travels like an assertion. The program exits when the reply exists, after the heal. */
export const STOP_FAULTS_PROGRAM = `#!/bin/sh
case $1 in ''|.|*[!0-9.]*|*.*.*) echo "usage: $0 SECONDS" >&2; exit 2;; esac
directory=\${0%/*} reply=$$
while [ -e "$directory/$reply.reply" ]; do reply=\${reply}0; done
echo "{\\"faultline_stop_faults\\":\\"$1\\",\\"reply\\":\\"$reply\\"}" >> "$directory/sdk.jsonl" || exit
until [ -e "$directory/$reply.reply" ]; do sleep 0.05 2>/dev/null || sleep 1; done
`;

const REQUEST = /^\{"faultline_stop_faults":"([\d.]+)","reply":"(\d+)"\}$/;

export function quietRequestIn(
  line: string,
): { readonly seconds: number; readonly reply: string } | undefined {
  const [, seconds, reply] = REQUEST.exec(line) ?? [];
  return reply === undefined ? undefined : { seconds: Number(seconds) || 0, reply: `${reply}.reply` };
}

export class QuietPeriods {
  /** Whether the run has had a fault. */
  hasInjected = false;
  readonly #inFlight = new Set<Promise<unknown>>();
  /** The requests whose heal is in progress. */
  #healing = 0;
  #lastHeal: Promise<unknown> = Promise.resolve();
  #endMs = 0;
  readonly #onWithheld: () => void;

  constructor(onWithheld: () => void = () => {}) {
    this.#onWithheld = onWithheld;
  }

  /** Resolves to null, without calling `act`, in a quiet period. */
  async inject<T>(act: () => Promise<T>): Promise<T | null> {
    if (this.#healing > 0 || performance.now() < this.#endMs) {
      this.#onWithheld();
      return null;
    }
    this.hasInjected = true;
    const injection = act();
    this.#inFlight.add(injection);
    return injection.finally(() => this.#inFlight.delete(injection));
  }

  /** The period starts when `heal` has ended the current faults. Periods that overlap are merged. */
  async request(seconds: number, heal: () => Promise<unknown>): Promise<void> {
    this.#healing++;
    this.#lastHeal = Promise.allSettled([this.#lastHeal, ...this.#inFlight]).then(heal);
    try {
      await this.#lastHeal;
      this.#endMs = Math.max(this.#endMs, performance.now() + seconds * 1000);
    } finally {
      this.#healing--;
    }
  }
}
