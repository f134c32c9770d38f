/** The last sentence of a conclusion: what the client saw. */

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
  const isLocal = response.isLocal && !hasMechanism;
  return sentence(oldValueText({ ...response, isLocal }, input) ?? message, nodes);
}

function oldValueText(
  { op, node, isLocal, isOldValue }: LastResponse,
  { anomaly, history }: ConclusionInput,
): string | undefined {
  if (!isOldValue) return undefined;
  const value = valueText(history.valueAt(history.pairOf(op)));
  if (value === undefined) return undefined;
  const alone = isLocal && fieldsOf(anomaly.detail).fate !== 'lost' ? ', without reaching another node' : '';
  const read = operationText(history, op);
  return `at ${moment(endMsOf(history, op))}, ${node} answered ${read} with the old value ${value}${alone}`;
}
