import { expect, it, onTestFinished, vi } from 'vitest';
import { resolveClients } from '../described-client.ts';

const notes = {
  example: { title: 'a' },
  fields: ['title'],
  create: { request: 'POST /notes', json: '{record}' },
  list: 'GET /notes?page={page}',
};

it.each([
  [[900, 900, 900, 900], 'ok'],
  [[1100], 'info'],
  [[900, 2100, 900], 'info'],
])('with a timeout of one second, a list whose pages take %j ms is %s', async (delaysMs, type) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { described } = resolveClients({ resources: { http: { resources: { notes } } } }, () => [
    80,
  ]).resources;
  const session = described.open({ opTimeoutMs: 1000 });
  let page = 0;
  const send = async () => {
    await new Promise((resolve) => setTimeout(resolve, delaysMs[page++]));
    const body = page < delaysMs.length ? [{ id: page, title: 'a' }] : [];
    return { isSuccess: true, status: 200, body, text: JSON.stringify(body) };
  };
  session.connect = async () => ({
    isOpen: true,
    request: () => ({ text: 'GET', isReadOnly: true, send }),
    close() {},
  });
  const completion = session.client({ settings: {} }).invoke({ f: 'list', value: { resource: 'notes' } });
  await vi.runAllTimersAsync();
  expect((await completion).type).toBe(type);
});
