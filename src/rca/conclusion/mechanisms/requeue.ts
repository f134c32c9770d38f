/** Recognizes a job that was delivered twice because a node had put it back into its queue. */
import { type Call, isApplied } from './calls.ts';
import { reference } from './citations.ts';
import { cited, firstOf, nameOf, type Sentences } from './phrases.ts';
import { mentions, type Suspect } from './suspects.ts';

export function requeuedJob({ run, request, symptom, hasId, trail }: Suspect): Sentences {
  if (symptom !== 'extra' || !hasId) return null;
  const moves = trail
    .filter((call) => call.protocol === 'redis' && isApplied(call) && mentions(call, request.value))
    .sort((a, b) => a.answered - b.answered);
  return firstOf(moves, (first) => {
    const back = moves.find(
      (call) => call.answered > first.answered && destinationOf(call) === first.resource,
    );
    const again = moves.find(
      (call) =>
        back && call.answered > back.answered && call.change === 'takes' && call.resource === first.resource,
    );
    if (first.change !== 'takes' || back === undefined || again === undefined) return null;
    const isRestarted = run.crashOf(back.node, first.sent, back.sent) !== undefined;
    return [
      `${first.node} took ${nameOf(request)} from ${first.peer} with ${cited(run, first)}.`,
      `${back.node} put it back${isRestarted ? ' after its restart' : ''} with ${cited(run, back)}, ` +
        `and ${again.node} took it again${reference(again.sent, again.resource)}.`,
    ];
  });
}

/** The list to which a command adds an element. */
function destinationOf({ command = '', args = [] }: Call): string | undefined {
  if (/^B?(LMOVE|RPOPLPUSH)$/.test(command)) return args[1];
  return /^[LR]PUSH$/.test(command) ? args[0] : undefined;
}
