import { describe, expect, it } from 'vitest';
import { Message } from '../../target/maelstrom/message.ts';
import { FLOOD_LINES, MESSAGE_CHARS_MAX, NodeBridge, type ProgramEvents } from './node-bridge.ts';
import { LOG_CHARS_MAX, NodeLog } from './node-log.ts';
import { stubEnv } from './testing/stub-env.ts';

const line = (dest: string, body: object, src = 'n0') => `${JSON.stringify({ src, dest, body })}\n`;
const INIT_OK = line('c0', { type: 'init_ok', in_reply_to: 1 });

function start(workload = 'echo') {
  const { env, sent, runTimers } = stubEnv('n0');
  const stdin: { body: { type: string } }[] = [];
  const violations: string[] = [];
  let program!: ProgramEvents;
  const bridge = new NodeBridge({
    ...env,
    host: {
      workload,
      launch(events) {
        program = events;
        return (text) => void stdin.push(JSON.parse(text));
      },
      onReady() {},
      onViolation: (type, what) => void violations.push(`${type}: ${what}`),
    },
  });
  bridge.onStart();
  return { bridge, sent, runTimers, violations, stdin, print: program.onStdout, exit: program.onExit };
}

describe('the bridge to a node', () => {
  it('holds requests until init and topology are acknowledged, but not replies of services', () => {
    const { bridge, stdin, print, runTimers, violations } = start('broadcast');
    bridge.onMessage('c0', Message.of('c0', 'n0', { type: 'read' }));
    bridge.onMessage('seq-kv', Message.of('seq-kv', 'n0', { type: 'write_ok' }));
    print(INIT_OK);
    expect(stdin).toMatchObject([
      { body: { type: 'init', node_id: 'n0', node_ids: ['n0', 'n1'] } },
      { body: { type: 'write_ok' } },
      { body: { type: 'topology', topology: { n0: ['n1'], n1: ['n0'] } } },
    ]);
    print(line('c0', { type: 'topology_ok', in_reply_to: 2 }));
    runTimers();
    expect([stdin[3]!.body.type, violations]).toEqual(['read', []]);
  });

  it('joins partial lines, and lets a node proxy a request', () => {
    const { print, sent, violations } = start();
    for (const char of `${INIT_OK.trim()}\r\n${line('n1', { type: 'read' }, 'c3')}`) print(char);
    expect([sent, violations]).toMatchObject([[{ src: 'c3', dest: 'n1' }], []]);
  });

  it.each([
    ['hello\nagain\n', /^malformed-message: printed a line that is not JSON: hello;/],
    ['\n', /^malformed-message: printed a line that is empty/],
    [`${INIT_OK.trim()}${INIT_OK}`, /^malformed-message: .* more text after its message \(Maelstrom would/],
    [INIT_OK.replace('{', '{"id":null,'), /^malformed-message: .* "id" that is not an integer/],
    [INIT_OK.replace(':1', ':1.0'), /^no-init: replied to init with .*1\.0\} instead of/],
    [line('n7', {}), /^unknown-address: sent a message to the unknown address "n7".* the nodes are n0, n1/],
    [line('n1', {}, ''), /^unknown-address: sent a message from the unknown address ""/],
    ['', /^no-init: did not reply to init within 10 s; it must print init_ok/],
    [INIT_OK.trim(), /^no-init: .* its last output has no newline/],
    [line('c0', { type: 'init_ok' }), /^no-init: replied to init with \{"type":"init_ok"\} instead of/],
    [
      line('c0', { type: 'error', code: 13, in_reply_to: 1 }),
      /^no-init: replied to init with \{"type":"error"/,
    ],
  ])('reports %j once', (output, expected) => {
    const { print, runTimers, violations } = start();
    print(output);
    runTimers();
    expect(violations).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    [60_000, /^node-exit: exited with code 1$/],
    [
      70_000,
      /^node-exit: exited with code 1; it was sent a message of 700\d\d characters, and .* Go library/,
    ],
  ])('explains an exit after a message of %i characters only if that is long', (length, expected) => {
    const { bridge, exit, violations } = start();
    bridge.onMessage('n1', Message.of('n1', 'n0', { type: 'x'.repeat(length) }));
    exit({ code: 1, signal: null });
    expect(violations).toEqual([expect.stringMatching(expected)]);
  });

  it('allows further fields in init_ok, but not in topology_ok', () => {
    const { print, violations } = start('broadcast');
    print(line('c0', { type: 'init_ok', in_reply_to: 1, node_id: 'n0' }));
    print(line('c0', { type: 'topology_ok', in_reply_to: 2, topology: {} }));
    expect(violations).toEqual([expect.stringMatching(/^no-init: replied to topology with/)]);
  });

  it('reports a flood of lines, and an endless line', () => {
    for (const output of [line('n1', {}).repeat(FLOOD_LINES), 'x'.repeat(MESSAGE_CHARS_MAX + 1)]) {
      const { print, violations } = start();
      print(output);
      expect(violations).toEqual([expect.stringMatching(/^flood: .{20,400}$/)]);
    }
  });
});

it("a node's log stops at its limit, and still has the last lines", () => {
  const written: string[] = [];
  const log = new NodeLog((text) => written.push(text), LOG_CHARS_MAX / 200);
  log.push(`${Array.from({ length: 100 }, (_, i) => i).join('\n')}`);
  expect(written).toEqual(['0', '1', '2', expect.stringContaining('size limit')]);
  expect(log.takeTail()).toEqual(Array.from({ length: 16 }, (_, i) => `${84 + i}`));
});
