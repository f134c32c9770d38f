/**
 * FROZEN. Releases up to 0.4.0 took the signature of a crash or an assertion from its printed message. Users'
 * suite files and stored histories have those signatures, so this file repeats the wording and the masking of
 * 0.4.0. `legacyMarker` must not follow later changes of either, so it shares no code with them.
 */
import { type Crash, functionName, quotedNames } from '../../core/crash.ts';
import type { Symptom } from './failure-kind.ts';

const CHARS_MAX = 600;

/** What the signature of 0.4.0 had of the symptom. Only a symptom without typed data is read as text. */
export function legacyMarker({ checker, type, reason, crash, assertion }: Symptom): string {
  if (checker === 'assertions') {
    if (assertion === undefined) return reason.replace(/ on \S+ at [\d.]+ s$/, '');
    const isReached = type === 'unreachable-reached';
    return `assertions: ${isReached ? `unreachable "${assertion}" was reached` : `always "${assertion}" was false`}`;
  }
  if (checker !== 'node-exits') return '';
  return masked(crash === undefined ? reason.replace(/^.*? at [\d.]+ s: /, '') : wording(crash));
}

function masked(text: string): string {
  return text
    .replace(/, at .*/s, '')
    .replace(/^(uncaught .* \(exit code \d+\)); .*/s, '$1')
    .replaceAll(/"[^"]*"|[\w-]*\d[\w-]*/g, '_');
}

function wording(crash: Crash): string {
  const { source, output, frame } = crash;
  const [[heading = ''], status] = [output, statusWording(crash)];
  if (source === 'handler') return status === '' ? heading : `${heading} (${status})`;
  if (source === 'exception')
    return `uncaught ${heading}`.slice(0, CHARS_MAX) + (frame ? '' : ` (${status})`);
  if (source !== 'status') return `${heading} (${status})`;
  return `${status}; ${output.length === 0 ? 'it logged nothing' : `last log lines: ${output.join(' | ')}`}`;
}

function statusWording({ exitCode, signal, service }: Crash): string {
  if (exitCode === undefined) return signal ?? '';
  if (exitCode === 127 && service === undefined)
    return 'exit code 127, which usually means that a program was not found';
  if (exitCode === 0 && service !== undefined)
    return `exit code 0 (if it is meant to exit, list it under x-faultline.jobs or pass --set jobs=${service})`;
  return `exit code ${exitCode}`;
}

/**
 * Whether a stored symptom without typed data shows the same failure as a typed one. Its text has the names
 * and the function that its signature lacks.
 */
export function isRecordOf(stored: Symptom, typed: Symptom): boolean {
  const { crash } = typed;
  if (crash === undefined || stored.checker !== 'node-exits')
    return legacyMarker(stored) === legacyMarker(typed);
  const { reason } = stored;
  const heading = crash.source === 'status' ? '' : (crash.output[0] ?? '');
  // The reason of a real container quoted the end of its log.
  const containerLog = /its last log lines: (.*)/s.exec(reason)?.[1];
  const hasWording =
    containerLog === undefined
      ? legacyMarker(stored) === legacyMarker(typed)
      : containerLog.split(' | ').some((line) => masked(line) === masked(heading));
  const withoutDigits = (text: string): string => text.replaceAll(/\d+/g, '');
  const names = quotedNames(heading.slice(0, CHARS_MAX / 2));
  const caller = /(?:, at|, called from) ([^(,]+) \([^()]+:\d+:\d+\)/.exec(reason)?.[1];
  return (
    hasWording &&
    names.every((name) => withoutDigits(reason).includes(withoutDigits(name))) &&
    (caller === undefined || functionName(caller) === (crash.frame?.function ?? ''))
  );
}
