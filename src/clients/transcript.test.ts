import { describe, expect, it } from 'vitest';
import type { Exchange } from './operation.ts';
import { Transcript } from './transcript.ts';

const unchanged = (text: string): string => text;

function shownResponse(body: unknown, value: unknown): string {
  const transcript = new Transcript();
  transcript.add([
    { request: 'GET /', response: { isSuccess: true, status: 200, body, text: JSON.stringify(body) } },
  ]);
  return transcript.take(value, unchanged)[0]!.response;
}

describe('a transcript', () => {
  it('keeps the fields of a long record that the result has', () => {
    const body = { data: { avatar: 'x'.repeat(1000), number: 7, title: 'a-12', isOpen: true } };
    expect(shownResponse(body, { id: '7', fields: { title: 12 } })).toBe(
      '200 {"data":{"number":7,"title":"a-12",…}}',
    );
  });

  it('keeps the ends of a long list, and counts the rest', () => {
    const items = Array.from({ length: 1000 }, (_, i) => i);
    expect(shownResponse({ items }, items)).toBe('200 {"items":[0,1,… 996 more …,998,999]}');
  });

  it('shows a request in flight, and only for its own operation', () => {
    const transcript = new Transcript();
    const exchanges: Exchange[] = [];
    transcript.add(exchanges);
    exchanges.push({ request: 'PUT /a 1' });
    expect(transcript.take(1, unchanged)).toEqual([{ request: 'PUT /a 1', response: 'no response' }]);
    expect(transcript.take(2, unchanged)).toEqual([]);
  });

  it('keeps the first request and the last ones of an operation that polls', () => {
    const transcript = new Transcript();
    for (let i = 1; i <= 20; i++) transcript.add([{ request: `${i}` }]);
    const requests = transcript.take(null, unchanged).map(({ request }) => request);
    expect(requests).toEqual(['1', '(after 14 more) 16', '17', '18', '19', '20']);
  });
});
