/** The progress line of a run. */

import { hitNodes } from '../../core/faults/fault-record.ts';
import type { FaultRecord } from '../../core/faults/faults.ts';
import { isSimulated, loadMsOf, type Scenario } from '../../core/scenario.ts';
import type { RunTracker } from '../../engine/context.ts';
import type { Progress } from '../../run.ts';
import { duration, grouped, plural } from '../../text/format.ts';
import type { Terminal } from '../terminal.ts';
import { ProgressLine } from './progress-line.ts';

/** The rate is measured over this much run time, so that a fault shows in it. */
const RATE_WINDOW_MS = 1000;
/** An operation that takes this long after the load, such as the final read of a pipeline, is named. */
const LONG_WAIT_MS = 1000;

interface Sample {
  readonly runMs: number;
  readonly ops: number;
}

export class RunProgress implements RunTracker {
  readonly #scenario: Scenario;
  readonly #terminal: Terminal;
  readonly #line: ProgressLine;
  readonly #signal: AbortSignal;
  readonly #stopping = () => this.phase('stopping');
  #startedMs = performance.now();
  #activity: string;
  #progress: Progress | null = null;
  #extendedFor: Progress['extendedFor'];
  #loadStartMs = 0;
  /** The run's own time when the load began. Simulated services can take many seconds to start. */
  #originNs = 0;
  #sample: Sample = { runMs: 0, ops: 0 };
  #opsPerSecond = 0;

  constructor(scenario: Scenario, terminal: Terminal, signal: AbortSignal) {
    this.#scenario = scenario;
    this.#terminal = terminal;
    this.#activity = `starting ${plural(scenario.nodes, 'node')}`;
    this.#signal = signal;
    this.#signal.addEventListener('abort', this.#stopping);
    this.#line = new ProgressLine(terminal, () => this.#text());
  }

  begin(progress: Progress): void {
    this.#progress = progress;
    this.#originNs = progress.nowNs();
    // A replay that verifies the run follows its plan, and reports no extension.
    this.#extendedFor ??= progress.extendedFor;
    this.#loadStartMs = performance.now();
    this.#line.refresh();
  }

  phase(activity: string): void {
    this.#progress = null;
    this.#activity = activity;
    this.#startedMs = performance.now();
    this.#line.refresh();
  }

  end(): void {
    this.#signal.removeEventListener('abort', this.#stopping);
    this.#line.end();
    const nemeses = [...(this.#extendedFor ?? [])].join(' and ');
    if (nemeses === '') return;
    const limit = `the time limit of ${this.#scenario.timeLimitS} s`;
    this.#terminal.note(
      `the run was extended with further faults, because ${nemeses} had too little effect within ${limit}`,
    );
  }

  #text(): string {
    if (this.#progress !== null && !this.#progress.isStarting?.()) return this.#running(this.#progress);
    // The time that the nodes take to start must not enter the estimate.
    this.#loadStartMs = performance.now();
    return this.#waiting();
  }

  #waiting(): string {
    return `${this.#activity} … ${duration(performance.now() - this.#startedMs)}`;
  }

  #running(progress: Progress): string {
    const { on, timeLimitS } = this.#scenario;
    const totalMs = loadMsOf(this.#scenario);
    const runMs = (progress.nowNs() - this.#originNs) / 1e6;
    const wallMs = performance.now() - this.#loadStartMs;
    const { ok, fail, info } = progress.counts();
    const opsPerSecond = this.#rate({ runMs, ops: ok + fail + info });
    const leftMs = isSimulated({ on }) ? (wallMs / Math.max(runMs, 1)) * (totalMs - runMs) : totalMs - runMs;
    // The waits between rounds, and the budget of a soak, make the length of such a run unknown.
    if (this.#scenario.rounds !== undefined) return this.#inRound(progress, runMs, opsPerSecond);
    const recoveryMs = totalMs - timeLimitS * 1000;
    const recovery = recoveryMs > 0 ? ` (incl. ${seconds(recoveryMs)} recovery)` : '';
    const total = runMs > totalMs ? ' s' : `/${seconds(totalMs)}`;
    // In real time, the total already shows what is left, and the line must have room for the faults.
    const estimate = isSimulated({ on }) ? [`${duration(leftMs)} left`] : [];
    const time = `${on} ${(runMs / 1000).toFixed(1)}${total}`;
    const rate = `${grouped(opsPerSecond)} ops/s`;
    const counts = `ok ${grouped(ok)} fail ${grouped(fail)} info ${grouped(info)}`;
    // Both parts may name the nodes that the run waits for.
    const rest = new Set([...(leftMs > 0 ? estimate : [finalActivity(progress)]), faultsText(progress)]);
    return this.#firstThatFits([
      [runMs > totalMs ? time : time + recovery, rate, counts, ...rest],
      [time, rate, counts, ...rest],
      [time, counts, ...rest],
      [time, ...rest],
      [time, faultsText(progress)],
    ]);
  }

  /** A terminal cuts off the end of the line, which has the faults. A log gets the whole first form. */
  #firstThatFits(forms: readonly (readonly string[])[]): string {
    const { isLive, columns } = this.#terminal;
    const lines = forms.map((parts) => parts.join('  '));
    return lines.find((line) => !isLive || line.length < columns) ?? lines.at(-1)!;
  }

  #inRound(progress: Progress, runMs: number, opsPerSecond: number): string {
    const time = `${this.#scenario.on} ${(runMs / 1000).toFixed(1)} s`;
    const [round, faults] = [progress.roundName?.() ?? 'load', faultsText(progress)];
    return this.#firstThatFits([
      [time, round, `${grouped(opsPerSecond)} ops/s`, faults],
      [time, round, faults],
      [time, faults],
    ]);
  }

  #rate(now: Sample): number {
    const { runMs, ops } = this.#sample;
    if (now.runMs - runMs >= RATE_WINDOW_MS) {
      this.#opsPerSecond = ((now.ops - ops) * 1000) / (now.runMs - runMs);
      this.#sample = now;
    }
    return this.#opsPerSecond;
  }
}

function seconds(ms: number): string {
  return `${Number((ms / 1000).toFixed(1))} s`;
}

function finalActivity(progress: Progress): string {
  const [awaited, extendedFor] = [progress.awaitedNodes?.() ?? [], [...(progress.extendedFor ?? [])]];
  if (awaited.length > 0) return `waiting for ${awaited.join(', ')} to recover`;
  const pending = progress.pending?.();
  const waitedMs = pending === undefined ? 0 : (progress.nowNs() - pending.timeNs) / 1e6;
  if (waitedMs >= LONG_WAIT_MS) return `waiting for the operation "${pending!.f}" … ${duration(waitedMs)}`;
  return extendedFor.length === 0 ? 'finishing' : `extended to test ${extendedFor.join(', ')}`;
}

export function faultsText(progress: Progress): string {
  const [faults, delay] = [progress.activeFaults(), progress.faultDelay?.()];
  const awaited = faults.length === 0 ? (progress.awaitedNodes?.() ?? []) : [];
  if (awaited.length > 0) return `waiting for ${awaited.join(', ')} to recover`;
  if (delay === undefined) return activeFaults(faults);
  const since = seconds((progress.nowNs() - delay.fromNs) / 1e6);
  if (delay.kind === 'prolonged') return `${activeFaults(faults)}, prolonged by ${since}`;
  return `faults withheld for ${since}${faults.length === 0 ? '' : `, except ${activeFaults(faults)}`}`;
}

function activeFaults(faults: readonly FaultRecord[]): string {
  if (faults.length === 0) return 'no fault active';
  const nodes = new Map<string, Set<string>>();
  for (const fault of faults) {
    const name = fault.f.replace(/^start-/, '');
    const affected = nodes.get(name) ?? new Set();
    for (const node of hitNodes(fault)) affected.add(node);
    nodes.set(name, affected);
  }
  return [...nodes].map(([name, affected]) => `${name} ${[...affected].sort().join(' ')}`.trim()).join(', ');
}
