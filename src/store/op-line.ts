/**
 * Encodes an operation as one line of JSON. This is a hot path, so the line is concatenated directly: only
 * non-numeric values go through `JSON.stringify`, and quoted names are cached.
 */
import { FaultlineError, messageOf } from '../core/errors.ts';
import type { Op } from '../core/history/op.ts';

/** Size of the cache of quoted names. */
const QUOTED_MAX = 1024;

export class OpEncoder {
  readonly #quoted = new Map<string, string>();

  /** Includes the trailing newline. */
  line(op: Op): string {
    const process = op.process === 'nemesis' ? '"nemesis"' : op.process;
    let line = `{"index":${op.index},"time":${op.timeNs},"type":"${op.type}","process":${process}`;
    line += `,"f":${this.#quote(op.f)}`;
    if (op.key !== undefined)
      line += `,"key":${typeof op.key === 'number' ? op.key : JSON.stringify(op.key)}`;
    line += `,"value":${valueText(op)}`;
    if (op.error !== undefined) line += `,"error":${this.#quote(op.error)}`;
    if (op.message !== undefined) line += `,"message":${this.#quote(op.message)}`;
    if (op.node !== undefined) line += `,"node":${this.#quote(op.node)}`;
    if (op.exchanges !== undefined) line += `,"exchanges":${JSON.stringify(op.exchanges)}`;
    return `${line}}\n`;
  }

  #quote(name: string): string {
    const known = this.#quoted.get(name);
    if (known !== undefined) return known;
    const quoted = JSON.stringify(name);
    if (this.#quoted.size < QUOTED_MAX) this.#quoted.set(name, quoted);
    return quoted;
  }
}

function valueText(op: Op): string {
  const { value } = op;
  if (value === null || value === undefined) return 'null';
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  try {
    return JSON.stringify(value) ?? 'null';
  } catch (thrown) {
    const where = `operation ${op.index} (${op.f})`;
    const why = messageOf(thrown).split('\n')[0];
    throw new FaultlineError('bad-value', `${where} has a value that JSON cannot hold: ${why}`, thrown);
  }
}
