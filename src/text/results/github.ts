/** Results as annotations of a GitHub job. GitHub shows at most ten of each level. */
import { visibleText } from '../../core/escaping/visible-text.ts';
import { type Case, linesOf } from './case.ts';

const SHOWN_MAX = 10;

export function annotationsOf(cases: readonly Case[]): string[] {
  const of = (verdict: Case['valid']) =>
    cases.filter(({ valid, isSkipped }) => valid === verdict && !isSkipped).slice(0, SHOWN_MAX);
  return [
    ...of(false).map((each) => annotation('error', 'invalid', each)),
    ...of('unknown').map((each) => annotation('warning', 'unknown', each)),
  ];
}

function annotation(kind: 'error' | 'warning', word: string, each: Case): string {
  const title = `${each.subject}, ${each.name} is ${word}`;
  return `::${kind} title=${escaped(title).replaceAll(':', '%3A').replaceAll(',', '%2C')}::${escaped(linesOf(each).join('\n'))}`;
}

function escaped(text: string): string {
  return visibleText(text.replace(/\r\n?/g, '\n')).replaceAll('%', '%25').replaceAll('\n', '%0A');
}
