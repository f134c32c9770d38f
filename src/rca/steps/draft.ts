/** A step while the list is being built. */
import type { CallStack } from '../../core/program-action.ts';
import type { Call } from '../../protocols/call.ts';
import type { Step } from '../../views/steps.ts';

export interface Draft extends Omit<Step, 'stack' | 'site' | 'notes' | 'laterResponse'> {
  /** The index of its action, which orders simultaneous steps. */
  readonly order: number;
  readonly stack: CallStack;
  readonly notes: readonly string[];
  /** Of a request whose response may have a step of its own. */
  readonly laterResponse?: string;
  /** Of a timely response, which is routine if its request is. */
  readonly requestOrder?: number;
  /** Of a decoded request or response. */
  readonly call?: Call;
  /** The step is an attempt to connect. */
  readonly isConnect?: true;
  /** Of a receipt, whose only lane is the recipient. */
  readonly sender?: string;
}

/** A time within the run, as the console has it. */
export function at(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`;
}

export function byteCount(count: number): string {
  return `${count} ${count === 1 ? 'byte' : 'bytes'}`;
}

export function textOf({ title, body, response }: Pick<Step, 'title' | 'body' | 'response'>): string {
  return [title, body, response && `⇒ ${response}`].filter(Boolean).join(' ');
}
