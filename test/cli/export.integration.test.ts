/** `faultline export --endpoint`, against a receiver on loopback. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { KEYED } from './op-lines.ts';

describe('spans are sent to an OTLP/HTTP receiver', () => {
  /** Its first responses are the given ones. */
  async function receiver(...responses: [status: number, body: string][]) {
    const requests = [];
    const server = createServer(async (request, response) => {
      const { method, url, headers } = request;
      requests.push({ method, url, type: headers['content-type'], body: JSON.parse(await text(request)) });
      const [status, body] = responses.shift() ?? [200, '{"partialSuccess":{}}'];
      response.writeHead(status, { 'retry-after': '0', connection: 'close' }).end(body);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return { server, requests, url: `http://127.0.0.1:${server.address().port}` };
  }
  const user = new InProcessUser({ 'a.jsonl': KEYED });

  it('in order, with a retry if it is overloaded', async () => {
    const { requests, url } = await receiver([503, '']);
    const { stdout, exitCode } = await user.run(`export a.jsonl --endpoint ${url}`);
    expect({ stdout, exitCode }).toEqual({
      stdout: `exported      2 requests to ${url}/v1/traces`,
      exitCode: 0,
    });
    for (const request of requests)
      expect(request).toMatchObject({ method: 'POST', url: '/v1/traces', type: 'application/json' });
    const names = requests.map(({ body }) => body.resourceSpans[0].scopeSpans[0].spans[0].name);
    expect(names).toEqual(['write', 'write', 'a.jsonl']);
    const result = await user.runJson(`export a.jsonl --endpoint ${url}/own/path`);
    expect(result).toMatchObject({ file: null, format: 'otlp', lines: 2 });
    expect(requests.at(-1).url).toBe('/own/path');
  });

  it.each([
    [404, 'no such\npath', 'status 404, "no such\\npath"'],
    [429, '', 'status 429'],
    [200, '<html>', 'the response is not OTLP'],
    [200, '{"partialSuccess":{"rejectedSpans":"2","errorMessage":"old"}}', 'it rejected 2 of them, "old"'],
  ])('and a response %i %j is an error', async (status, body, message) => {
    const { url } = await receiver(...Array(9).fill([status, body]));
    const { stderr, exitCode } = await user.run(`export a.jsonl --endpoint ${url}`);
    expect(stderr).toContain(`cannot send spans to ${url}/v1/traces: ${message}`);
    expect(exitCode).toBe(255);
  });

  it('and a lost connection is an error', async () => {
    const { server, url } = await receiver();
    server.on('connection', (socket) => socket.once('data', () => socket.destroy()));
    server.removeAllListeners('request');
    const { stderr, exitCode } = await user.run(`export a.jsonl --endpoint ${url}`);
    expect(stderr).toMatch(/cannot send spans to \S+: (other side closed|.*ECONNRESET)/);
    expect(exitCode).toBe(255);
  });

  it('and bad options send nothing', async () => {
    const { requests, url } = await receiver();
    for (const [words, message] of [
      [url.replace('http://', ''), 'must be an HTTP URL'],
      [url.replace('//', '//user:secret@'), 'cannot contain a user name or password'],
      [`${url} --format edn`, 'excludes --out and other formats'],
      [`${url} --out spans.jsonl`, 'excludes --out and other formats'],
    ]) {
      const { stderr, exitCode } = await user.run(`export a.jsonl --endpoint ${words}`);
      expect(stderr).toContain(message);
      expect(exitCode).toBe(254);
    }
    expect(requests).toEqual([]);
  });
});
