/** When no pattern fits: the last writes for a request and the crash after them, without naming a cause. */
import { isApplied } from './calls.ts';
import { cited, crashText, failureOf, nameOf, type Sentences } from './phrases.ts';
import type { Suspect } from './suspects.ts';

export function lastWrites({ run, request, observer, trail }: Suspect): Sentences {
  const writes = trail.filter(({ kind, isVoid }) => kind === 'write' && !isVoid);
  const last = writes.at(-1);
  if (last === undefined) return null;
  const outcome = isApplied(last) ? '' : `, which ${failureOf(run, last, observer.responded)}`;
  const step = `The last write for ${nameOf(request)} was ${last.node}'s ${cited(run, last)}${outcome}.`;
  const crashes = run.crashes.filter(({ at }) => at > last.sent && at < observer.responded);
  const crash = crashes.find(({ node }) => node === last.node) ?? crashes[0];
  if (crash === undefined) return last.protocol === 'file' ? null : [step];
  const final = run.callsOf(crash.node, last.sent, crash.at).findLast(isApplied);
  const prevented = run.actions.findLast(
    ({ kind, node }, at) => kind === 'interrupted' && node === crash.node && at > last.sent && at < crash.at,
  );
  const position = [
    ...(final ? [`after its ${cited(run, final)}`] : []),
    ...(prevented?.kind === 'interrupted' ? [`just before \`${prevented.call} ${prevented.path}\``] : []),
  ].join(' and ');
  return [step, `${crashText(run, crash)}${position && `, ${position}`}.`];
}
