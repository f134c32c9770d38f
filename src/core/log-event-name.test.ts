import { expect, it } from 'vitest';
import { logEventName } from './log-event-name.ts';

it.each([
  ['became-leader {"term":3}', 'became-leader'],
  ['2026-01-01T12:00:01Z Node n2 became leader of term 7', 'node-became-leader-of-term'],
  ['{"level":30,"msg":"snapshot written","bytes":512}', 'level-msg-snapshot-written-bytes'],
  ['12345', ''],
])('%s is the event "%s"', (line, name) => expect(logEventName(line)).toBe(name));
