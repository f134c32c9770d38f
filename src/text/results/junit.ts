/**
 * Results as JUnit XML. An invalid run is a failure; an unknown one is an error, because nothing was proven.
 * Text from the system under test is escaped.
 */
import { knownToXml } from '../../core/escaping/xml-text.ts';
import { MS_PER_S } from '../../core/time.ts';
import { type Case, linesOf, whyOf } from './case.ts';

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
  '\r': '&#13;',
  '\t': '&#9;',
};

export function junitOf(cases: readonly Case[]): string {
  const subjects = [...new Set(cases.map(({ subject }) => subject))];
  const suites = subjects.map((subject) =>
    suiteOf(
      subject,
      cases.filter((each) => each.subject === subject),
    ),
  );
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="faultline"${countsOf(cases)}>`,
    ...suites,
    '</testsuites>\n',
  ].join('\n');
}

function suiteOf(subject: string, cases: readonly Case[]): string {
  const open = `<testsuite name="${xmlText(subject)}"${countsOf(cases)}>`;
  return [open, ...cases.map(caseElement), '</testsuite>'].join('\n');
}

function countsOf(cases: readonly Case[]): string {
  const failures = cases.filter(({ valid }) => valid === false).length;
  const errors = cases.filter(({ valid, isSkipped }) => valid === 'unknown' && !isSkipped).length;
  const ms = cases.reduce((sum, { durationMs }) => sum + durationMs, 0);
  return ` tests="${cases.length}" failures="${failures}" errors="${errors}" time="${secondsOf(ms)}"`;
}

function caseElement(each: Case): string {
  const { subject, name, durationMs } = each;
  const head = `<testcase classname="${xmlText(subject)}" name="${xmlText(name)}" time="${secondsOf(durationMs)}"`;
  const body = outcomeElement(each) + warningsElement(each);
  return body === '' ? `${head}/>` : `${head}>${body}</testcase>`;
}

/** JUnit has no element for a warning, and CI systems show the output of a test. */
function warningsElement({ warnings = [] }: Case): string {
  const text = warnings.map((warning) => `warning: ${warning}`).join('\n');
  return text === '' ? '' : `<system-out>${xmlText(text)}</system-out>`;
}

function outcomeElement(each: Case): string {
  const { valid } = each;
  if (valid === true) return '';
  if (each.isSkipped) return `<skipped message="${xmlText(whyOf(each))}"/>`;
  const [tag, type] = valid === false ? ['failure', 'invalid'] : ['error', 'unknown'];
  const text = xmlText(linesOf(each).join('\n'));
  return `<${tag} type="${type}" message="${xmlText(whyOf(each))}">${text}</${tag}>`;
}

function secondsOf(ms: number): string {
  return (ms / MS_PER_S).toFixed(3);
}

function xmlText(text: string): string {
  return knownToXml(text).replace(/[&<>"\n\r\t]/g, (character) => ENTITIES[character]!);
}
