/**
 * The calls, crashes and responses of a recorded run, as plain objects. The oracle shares only the decoders
 * of the protocols with the product. A moment is the index of an action, and infinity means never.
 */
import { basename } from 'node:path';
import type { CallStack, ProgramAction } from '../../../../src/core/program-action.ts';
import type { FaultRecord, History } from '../../../../src/index.ts';
import { sqlValueText } from '../../../../src/rca/steps/call-text.ts';
import { type Message, messagesOf } from '../../../../src/rca/steps/messages.ts';
import { type PlainOp, PlainOps } from '../../plain-ops.ts';

export interface RunRecord {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly nodes: readonly string[];
  readonly actions: readonly ProgramAction[];
  readonly isMinimal?: boolean | undefined;
}

export interface PlainCall {
  readonly node: string;
  readonly peer: string;
  /** The ways in which a sentence may quote the call, before it abridges them. */
  readonly texts: readonly string[];
  readonly reply: string;
  readonly stack: CallStack;
  readonly operation: number | undefined;
  readonly connection: string;
  /** Unlike `connection`, this is the same in both directions. */
  readonly socket?: number | undefined;
  readonly closingError: string | undefined;
  readonly sent: number;
  readonly received: number;
  readonly answered: number;
  readonly confirmed: number;
}

/** An operation, with one node that received it. */
export interface ServedOp extends PlainOp {
  readonly node: string;
  readonly received: number;
  readonly responded: number;
  readonly stack: CallStack;
}

export type Dated<Kind> = Extract<ProgramAction, { kind: Kind }> & { readonly at: number };

const BEGIN = /^(BEGIN|START TRANSACTION|MULTI)/i;
const END = /^(COMMIT|END|EXEC$|ROLLBACK(?! TO)|ABORT)/i;
const ERROR = /^(ROLLBACK|[45]\d\d |E[A-Z]+$|(ERR|[A-Z]{3,}) [A-Za-z]+ )|\b(ERROR|FATAL|PANIC) /;

export class PlainRun {
  readonly record: RunRecord;
  readonly calls: readonly PlainCall[];
  readonly ops: readonly ServedOp[];

  constructor(record: RunRecord) {
    this.record = record;
    const { nodes, history, actions } = record;
    const messages = messagesOf(actions);
    const between = messages.filter(
      ({ from, to, role }) => role !== 'response' && nodes.includes(from) && nodes.includes(to),
    );
    const files = this.actions('file');
    const renames = files.filter(({ call }) => call === 'rename');
    this.calls = [...between.map(networkCall), ...files.map((file) => fileCall(file, renames))].sort(
      (a, b) => a.sent - b.sent,
    );
    this.ops = new PlainOps(history).all.flatMap((op) => {
      const own = messages.filter(({ operation }) => operation === op.index);
      return own
        .filter(({ from, received }) => !nodes.includes(from) && received !== undefined)
        .map(({ from, to: node, order, received }) => {
          const response = own.find((each) => each.from === node && each.to === from && each.order > order);
          const responded = response?.order ?? Infinity;
          return { ...op, node, received: received!.order, responded, stack: response?.stack ?? [] };
        });
    });
  }

  msAt(moment: number): number {
    return (this.record.actions[moment]?.timeNs ?? Infinity) / 1e6;
  }

  actions<Kind extends ProgramAction['kind']>(kind: Kind, node?: string): Dated<Kind>[] {
    return this.record.actions.flatMap((action, at) =>
      action.kind === kind && (node ?? action.node) === action.node ? [{ ...action, at } as Dated<Kind>] : [],
    );
  }

  /** When a process of the node ended, and the words for how it ended. */
  crashes(node: string): { readonly at: number; readonly how: string }[] {
    const words: Record<string, string> = { power: 'lost power', stopped: 'was stopped' };
    return this.actions('lifecycle', node).flatMap(({ at, what }) => {
      if (what.kind === 'killed') return { at, how: words[`${what.ending?.how}`] ?? 'was killed' };
      return what.kind === 'exited' ? { at, how: 'exited' } : [];
    });
  }

  /** The calls that a quoted statement, with its optional source line, may stand for. */
  cited(citation: string, node?: string): PlainCall[] {
    const [, quote, site] = /^`(.*)`(.*)$/.exec(citation)!;
    return this.calls.filter(
      (call) =>
        (node ?? call.node) === call.node &&
        call.texts.some((text) => abridges(quote!, text)) &&
        hasSite(call, site!),
    );
  }

  /** The operations that `add 3 on key 0` or `the read` may stand for. */
  named(name: string): ServedOp[] {
    const [, f, value, key] = /^(?:the )?(\S+)(?: (?!on key )(.*?))?(?: on key (\S+))?$/i.exec(name)!;
    const bare = (text: string): string => text.replace(/["\s]/g, '');
    return this.ops.filter(
      (op) =>
        op.f === f &&
        abridges(key ?? 'undefined', `${op.key}`) &&
        abridges(bare(value ?? 'null'), bare(JSON.stringify(op.value ?? null))),
    );
  }

  /** Whether the call may be work for the operation: its own, that of a retry, or that of a worker. */
  isFor(call: PlainCall, op: ServedOp): boolean {
    const cause = this.ops.find(({ index }) => index === call.operation);
    if (cause === undefined) return true;
    const hasValue = `${call.texts[0]} ${call.reply}`.split(/[^\w.]+/).includes(`${op.value}`);
    return isSameRequest(cause, op) || hasValue;
  }

  /** The statement that opened the transaction of the call. */
  beginOf(call: PlainCall): PlainCall | undefined {
    const earlier = this.#sameConnection(call).filter(({ sent }) => sent <= call.sent);
    const lastEnd = earlier.findLastIndex((each) => each !== call && END.test(each.texts[0]!));
    return earlier.slice(lastEnd + 1).find(({ texts }) => BEGIN.test(texts[0]!));
  }

  /** The statement that ended the transaction of the call, or the call itself outside a transaction. */
  endOf(call: PlainCall): PlainCall | undefined {
    if (this.beginOf(call) === undefined) return call;
    return this.#sameConnection(call).find(({ sent, texts }) => sent >= call.sent && END.test(texts[0]!));
  }

  /** When the peer reported that the call had taken effect. */
  executedAt(call: PlainCall): number {
    const end = this.endOf(call);
    return end === undefined || isError(call) || isError(end) ? Infinity : end.answered;
  }

  #sameConnection({ connection }: PlainCall): PlainCall[] {
    return this.calls.filter((each) => each.connection === connection);
  }
}

export function isError({ reply }: PlainCall): boolean {
  return ERROR.test(reply);
}

export function isSameRequest(one: PlainOp, other: PlainOp): boolean {
  return JSON.stringify([one.f, one.key, one.value]) === JSON.stringify([other.f, other.key, other.value]);
}

/** Whether the quote is the text, with any parts replaced by an ellipsis. */
export function abridges(quote: string, text: string): boolean {
  const pieces = quote.split('…').map((piece) => piece.trim().replace(/[^\w ]/g, '\\$&'));
  return new RegExp(`^${pieces.join('.*')}$`, 's').test(text.trim());
}

/** Whether the stack has the line of ` (server.mjs:21)`. An empty text claims no line. */
export function hasSite({ stack }: { readonly stack: CallStack }, site: string): boolean {
  return site === '' || stack.some(({ file, line }) => site === ` (${basename(file)}:${line})`);
}

/** Whether the text quotes the reply, or one of its rows. */
export function hasReply({ reply }: PlainCall, quote: string): boolean {
  const rows = reply.match(/\([^()]*\)/g) ?? [];
  const forms = [reply, `HTTP ${reply}`, reply.replace(/^200 /, ''), ...rows];
  return [...forms, ...rows.map((row) => row.slice(1, -1))].some((form) => abridges(quote, form));
}

function networkCall(message: Message): PlainCall {
  const { from, to, title, body, response, closing, stack, operation } = message;
  const [, session, text] = /^(\[\d+\] )?(.*)$/s.exec(`${title} ${body}`.replaceAll(' ⏎', '').trim())!;
  const { protocol, command, parameters = [] } = message.call ?? {};
  const values = command === 'query' ? parameters.map(sqlValueText) : [];
  const template = values.length > 0 ? /^(.*(?:\$\d|\?).*?) \[/s.exec(text!)?.[1] : undefined;
  const filled = template?.replace(protocol === 'mysql' ? /\?/g : /\$\d+/g, (placeholder) => {
    const value = placeholder === '?' ? values.shift() : values[Number(placeholder.slice(1)) - 1];
    return /^(-?[\d.]+|NULL|'')$/.test(`${value}`) ? value! : `'${value}'`;
  });
  // A long statement loses these two parts without an ellipsis.
  const texts = (template === undefined ? [text!] : [filled!, template])
    .flatMap((each) => [each, each.replace(/ RETURNING .*/i, '')])
    .flatMap((each) => [each, each.replace(/^(INSERT INTO [^\s(]+) ?\([^)]*\)/i, '$1')]);
  return {
    ...{ node: from, peer: to, texts, stack, operation, closingError: closing?.error },
    reply: response === undefined ? '' : `${response.title} ${response.body}`.trim(),
    connection: [from, to, session, closing?.order].join(),
    socket: message.connection,
    sent: message.order,
    received: message.received?.order ?? Infinity,
    answered: response?.order ?? Infinity,
    confirmed: response?.received?.order ?? Infinity,
  };
}

/** A call on a temporary file may be quoted with the name that the file gets later. */
function fileCall(file: Dated<'file'>, renames: readonly Dated<'file'>[]): PlainCall {
  const { node, at, call, paths, data, error, stack, operation } = file;
  const rename = renames.find((each) => each.node === node && each.at > at && each.paths[0] === paths[0]);
  return {
    ...{ node, peer: node, stack, operation, connection: `${node} files`, closingError: undefined },
    ...{ sent: at, received: at, answered: at, confirmed: at },
    texts: [paths.join(' to '), ...(rename?.paths.slice(1) ?? [])].map((path) => `${call} ${path}`),
    reply: error ?? (call === 'read' && data ? Buffer.from(data).toString().trim() : ''),
  };
}
