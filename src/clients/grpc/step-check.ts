/** Checks the steps of a description against its `.proto` files, before a run. */
import { BadInputError } from '../../core/errors.ts';
import type { GrpcDescription } from '../../target/client-description.ts';
import { alternativesOf, CONDITION_NAMES } from '../condition.ts';
import type { Step } from '../protocol.ts';
import type { Section } from '../sections.ts';
import { checkedMessage } from './message-check.ts';
import { type Method, ProtoFiles, type ProtoType } from './proto-files.ts';

/** Throws `BadInputError`. `place` is the path of the section. */
export function checkSteps({ given, setUp, afterStart, operations }: Section, place: string): void {
  let at = place;
  try {
    const files = new ProtoFiles(given as unknown as GrpcDescription);
    for (const [f, steps] of [...Object.entries({ setUp, afterStart }), ...operations]) {
      at = `${place}.${f}`;
      for (const step of steps.flatMap((each) => (each.oneKey ? [each, { ...each, ...each.oneKey }] : each)))
        checkStep(step, files.method(step.call!), f === 'watch');
    }
  } catch (error) {
    if (!(error instanceof BadInputError)) throw error;
    throw new BadInputError('bad-description', `${at}: ${error.message}`, error);
  }
}

function checkStep(step: Step, { name, definition, request, response }: Method, isWatch: boolean): void {
  const { requestStream, responseStream } = definition;
  const { message = {}, progress, compacted, closed } = step;
  const reject = (predicate: string): never => {
    throw new BadInputError('bad-description', `${name} ${predicate}`);
  };
  if (isWatch && !responseStream) reject('does not return a stream');
  if (!isWatch && (requestStream || responseStream))
    reject('is a streaming method, which only "watch" can call');
  if (progress?.send !== undefined && !requestStream)
    reject('takes only one message, so remove "progress.send"');
  checkedMessage(request, message, 'message', true);
  checkedMessage(request, progress?.send ?? {}, 'progress.send', true);
  for (const field of CONDITION_NAMES) checkBodies(response, step[field], field);
  checkBodies(response, closed, 'closed');
  checkBodies(response, progress?.when, 'progress.when');
  checkBodies(response, compacted?.when, 'compacted.when');
}

/** A condition with a misspelled field would never match. */
function checkBodies(type: ProtoType, condition: Step['ok'], at: string): void {
  for (const { body, not } of alternativesOf(condition).filter((each) => typeof each === 'object')) {
    if (body !== undefined) checkedMessage(type, body, `${at}.body`, true);
    checkBodies(type, not, `${at}.not`);
  }
}
