/**
 * A Maelstrom node that measures the network. It answers `broadcast` by flooding its neighbours, and `echo`
 * by starting tokens that nodes pass around a ring without end. Every message carries the time at which it
 * was printed, and each second the node logs the delays that it has seen.
 */
import { createInterface } from 'node:readline';

/** Tokens per node in the ring. */
const TOKENS = 200;

interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly node_id: string;
  readonly node_ids: readonly string[];
  readonly topology: Readonly<Record<string, readonly string[]>>;
  readonly message: number;
  readonly echo: unknown;
  readonly sentMs: number;
}

const messages = new Set<number>();
let id = '';
let neighbours: readonly string[] = [];
let output = '';
let delaysMs: number[] = [];
let hasTokens = false;

/** The machine's monotonic clock, which all processes share. */
const nowMs = (): number => Number(process.hrtime.bigint() / 1000n) / 1000;

function send(dest: string, body: object): void {
  if (output === '')
    process.nextTick(() => {
      process.stdout.write(output);
      output = '';
    });
  output += `${JSON.stringify({ src: id, dest, body })}\n`;
}

function spread(message: number, from: string): void {
  if (messages.has(message)) return;
  messages.add(message);
  for (const to of neighbours) if (to !== from) send(to, { type: 'gossip', message, sentMs: nowMs() });
}

function replyFields(body: Body, src: string): object {
  if (body.type === 'init') {
    id = body.node_id;
    neighbours = [body.node_ids[(body.node_ids.indexOf(id) + 1) % body.node_ids.length]!];
  } else if (body.type === 'topology') neighbours = body.topology[id]!;
  else if (body.type === 'broadcast') spread(body.message, src);
  else if (body.type === 'read') return { messages: [...messages] };
  else {
    for (let i = 0; i < TOKENS && !hasTokens; i++) send(neighbours[0]!, { type: 'token', sentMs: nowMs() });
    hasTokens = true;
    return { echo: body.echo };
  }
  return {};
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line) as { src: string; body: Body };
  if (body.type === 'token') send(neighbours[0]!, { type: 'token', sentMs: nowMs() });
  else if (body.type === 'gossip') {
    delaysMs.push(Math.round(10 * (nowMs() - body.sentMs)) / 10);
    spread(body.message, src);
  } else send(src, { ...replyFields(body, src), type: `${body.type}_ok`, in_reply_to: body.msg_id });
});

setInterval(() => {
  if (delaysMs.length > 0) process.stderr.write(`${JSON.stringify(delaysMs)}\n`);
  delaysMs = [];
}, 1000);
