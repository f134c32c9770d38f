/** The last sentence of a conclusion: what the client saw, and from which node. */

import { type ConclusionInput, fieldsOf, type LastResponse, type Story } from '../facts.ts';
import { endMsOf } from '../scope.ts';
import { outageError } from '../symptoms.ts';
import { messageText } from './clauses.ts';
import { clipped, moment, operationText, sentence, valueText } from './phrases.ts';

const MESSAGE_CHARS_MAX = 260;
const ERROR_CHARS_MAX = 120;

/** A mechanism has already said which nodes took part. */
export function outcomeSentence(story: Story, input: ConclusionInput, hasMechanism: boolean): string {
  const { response } = story;
  const { anomaly, nodes } = input;
  const message = clipped(messageText(anomaly), MESSAGE_CHARS_MAX).replace(/\.$/, '');
  const error = outageError(anomaly);
  if (error !== undefined && !anomaly.message.includes(error))
    return sentence(`${message}; the most common error was "${clipped(error, ERROR_CHARS_MAX)}"`, nodes);
  if (response === undefined) return sentence(message, nodes);
  if (hasMechanism) return sentence(oldValueText({ ...response, isLocal: false }, input) ?? message, nodes);
  return sentence(oldValueText(response, input) ?? message + servingNote(message, response, input), nodes);
}

function servingNote(
  message: string,
  { op, node }: LastResponse,
  { history, nodes }: ConclusionInput,
): string {
  if (nodes.length === 1 || message.split(/[^\w-]+/).some((word) => nodes.includes(word))) return '';
  // A large result, or a list without a key, is usually an audit of the whole state. Its node is incidental.
  const result = history.valueAt(history.pairOf(op));
  if (valueText(result) === undefined || (Array.isArray(result) && history.keyAt(op) === undefined))
    return '';
  return ` (${node} served "${history.fAt(op)}" at ${moment(endMsOf(history, op))})`;
}

/** For a read that the linearizability checker has proved to return an overwritten value. */
function oldValueText(
  { op, node, isLocal }: LastResponse,
  { anomaly, history }: ConclusionInput,
): string | undefined {
  const { shape, last, unable, fate } = fieldsOf(anomaly.detail);
  if (shape !== 'returned' || last !== op || unable !== undefined) return undefined;
  const value = valueText(history.valueAt(history.pairOf(op)));
  if (value === undefined || history.accessAt(op) !== 'read') return undefined;
  const alone = isLocal && fate !== 'lost' ? ', without reaching another node' : '';
  const read = operationText(history, op);
  return `at ${moment(endMsOf(history, op))}, ${node} answered ${read} with the old value ${value}${alone}`;
}
