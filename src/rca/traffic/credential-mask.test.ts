/** No credential of a real run reaches the text of a message. */
import { expect, it } from 'vitest';
import {
  int32,
  postgresPacket,
  redisCommand,
  STARTUP,
  split,
  TRAFFIC,
} from '../../protocols/testing/traffic.ts';
import { statementOf } from '../conclusion/mechanisms/statements.ts';
import { messagesOf } from '../steps/messages.ts';
import { CredentialMask } from './credential-mask.ts';

/** An ordinary word, so that only its position can show that it is a credential. */
const SECRET = 'swordfish';
const READY = postgresPacket('Z', 'I');

function shown(
  connections: readonly (readonly string[])[],
  mask: CredentialMask | null = new CredentialMask(),
): string {
  const actions = connections.flatMap((writes, connection) => [
    { kind: 'connect', connection, peer: 'db' },
    ...writes.map((each) => ({
      kind: 'send',
      connection,
      isOpener: each[0] === '>',
      data: Buffer.from(each.slice(1), 'latin1'),
    })),
  ]);
  for (const { data } of actions) if (data) mask?.learn(data);
  return messagesOf(
    actions.map((each) => ({ ...each, node: 'api', timeNs: 0, stack: [] })),
    mask ?? undefined,
  )
    .map(
      (each) =>
        `${each.title} ${each.body} ${each.role === 'request' ? JSON.stringify(statementOf(each)) : ''}`,
    )
    .join('\n');
}

const post = (path: string, body = '', header = 'a: b'): string[] => [
  `>POST ${path} HTTP/1.1\r\n${header}\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
];
const redis = (command: string, reply = '+OK\r\n'): string[] => [
  `>${redisCommand(...command.split(' '))}`,
  `<${reply}`,
];
const sql = (text: string, reply = ''): string[] => [
  `>${STARTUP}`,
  `<${READY}`,
  `>${postgresPacket('Q', `${text}\0`)}`,
  `<${reply}${postgresPacket('C', 'SELECT 1\0')}${READY}`,
];
const row = (value: string): string => postgresPacket('D', `\0\x01${int32(value.length)}${value}`);

it.each(
  Object.entries({
    'a query string': post(`/a?n=1&access_token=${SECRET}`),
    'a path': post(`/reset-password/${SECRET}`),
    'a header': post('/a', '', `X-Session-Id: ${SECRET}`),
    JSON: post('/a', `{"user":{"password": "a\\" ${SECRET}"}}`),
    'a JSON list': post('/a', `{"tokens":["a","${SECRET}"]}`),
    'JSON in a string': post('/a', JSON.stringify({ a: JSON.stringify({ apiKey: SECRET }) })),
    'a form': post('/a', `user%5Bpassword%5D=a,${SECRET}`),
    'a multipart form': post(
      '/a',
      `--x\r\nContent-Disposition: form-data; name="pwd"\r\n\r\n${SECRET}\r\n--x--`,
    ),
    XML: post('/a', `<Password>${SECRET}</Password>`),
    'a URL': post('/a', `redis://:${SECRET}@db`),
    'a binary body': post('/a', `\x81\x01pw\x09${SECRET}`),
    'a token endpoint': [...post('/token'), `<HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n${SECRET}`],
    'two chunks': [
      ...post('/a'),
      `<HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n3\r\ntok\r\nc\r\nen=${SECRET}\r\n0\r\n\r\n`,
    ],
    'an unfinished head': [`>GET / HTTP/1.1\r\nCookie: ${SECRET}`],
    'a Redis key': redis(`GET session:${SECRET}`),
    'a Redis field': redis(`HSET user:1 password ${SECRET}`),
    'a Redis hash': redis('HGETALL user:1', redisCommand('password', SECRET)),
    'a Redis transaction': [
      ...redis('MULTI'),
      ...redis('GET token', '+QUEUED\r\n'),
      ...redis('EXEC', redisCommand(SECRET)),
    ],
    'a Redis push': [...redis('PING'), `<${redisCommand('message', 'tokens', SECRET)}`],
    'a SQL literal': sql(`INSERT INTO users (name, "password") VALUES ('a', $$${SECRET}$$)`),
    'a SQL setting': sql(`SELECT set_config('app.token', '${SECRET}', true)`),
    'a SQL row': sql('SELECT api_key FROM users', row(SECRET)),
    'unnamed columns': sql('SELECT u.* FROM users u', row(SECRET)),
    'a SQL error': sql('SELECT token::int FROM t', postgresPacket('E', `C22P02\0Minvalid: "${SECRET}"\0\0`)),
    'an unknown protocol': [`>hello ${SECRET}\n`],
  }),
)('masks a credential in %s', (_, writes) => {
  expect(shown([writes], null)).toContain(SECRET);
  expect(shown([writes])).not.toContain(SECRET);
  expect(shown([split(writes, [7])])).not.toContain(SECRET);
});

it('shows no login', () => {
  const postgres = [
    `>${STARTUP}`,
    `<${postgresPacket('R', int32(3))}`,
    `>${postgresPacket('p', `${SECRET}\0`)}`,
  ];
  const http = post('/a', '', `Authorization: Basic ${SECRET}`);
  expect(shown([postgres, http, redis(`AUTH ${SECRET}`), redis(`HELLO 3 AUTH u ${SECRET}`)])).not.toContain(
    SECRET,
  );
});

it('masks the value of a cookie wherever it appears, and keeps different values apart', () => {
  const cookies = post('/a', '', 'Cookie: a=s%3Ak3J9x0Qw77; b=Zp81mmQ04x');
  const text = shown([cookies, redis('MGET u:k3J9x0Qw77 u:Zp81mmQ04x v:k3J9x0Qw77')]);
  expect(text).toMatch(/MGET u:(\*{3}\w) u:(?!\1)\*{3}\w v:\1/);
});

it('leaves other data as it is', () => {
  const plain = [
    post('/a/7', '{"author":"me"}'),
    redis('SET lock:1 abc NX'),
    sql('SELECT * FROM t', row('999106')),
  ];
  expect(shown(plain)).toBe(shown(plain, null));
});

it.each(Object.entries(TRAFFIC))('keeps every message of the driver %s', (_, writes) => {
  expect(shown([writes]).split('\n')).toHaveLength(shown([writes], null).split('\n').length);
});
