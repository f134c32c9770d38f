import { describe, expect, it } from 'vitest';
import { logFields } from './log-fields.ts';

function shown(text: string, charsMax = 400): string | undefined {
  const event = logFields(text, charsMax);
  return event?.fields.reduce((line, [key, value]) => `${line} ${key}=${value}`, `[${event.name}]`);
}

describe('the fields of a log line', () => {
  it.each([
    ['became-leader {"term":3,"of":"r1"}', '[became-leader] term=3 of=r1'],
    ['started {}', '[started]'],
    ['{"t":1700000000000,"name":"became-leader","term":3}', '[became-leader] term=3 t=1700000000000'],
    [
      '{"level":"warn","msg":"slow disk","peers":[1],"e":""}\r',
      '[] level=warn msg="slow disk" peers=[1] e=""',
    ],
    ['{"t":{"$date":1},"name":"x"}', '[] t={"$date":1} name=x'],
    ['{"id":9007199254740993,"share":0.1234567890123456}', '[] id=9007199254740993 share=0.1234567890123456'],
    ['{"text":"id 9007199254740993"}', '[] text="id 9007199254740993"'],
  ])('are read from %s', (text, expected) => {
    expect(shown(text)).toBe(expected);
  });

  it.each([
    '',
    'ready',
    'vote term=5',
    'got it {"a":1}',
    'got{"a":1}',
    'cut {"a":',
    '{"a":1} {"b":2}',
    '[1]',
    '{}',
  ])('are not read from the text "%s"', (text) => {
    expect(shown(text)).toBeUndefined();
  });

  it('are cut visibly if the line is long', () => {
    const line = shown(JSON.stringify({ first: 'x'.repeat(500), second: 2 }), 100)!;
    expect(line).toMatch(/^\[\] first=x+… …=…$/);
    expect(line.length).toBeLessThan(130);
  });
});
