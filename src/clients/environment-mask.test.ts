import { expect, it } from 'vitest';
import { EnvironmentMask } from './environment-mask.ts';

const masked = (name, value, text = `is ${value}`) =>
  new EnvironmentMask({ run: `db {env.${name}}` }, { [name]: value }).text(text);

it.each([
  ['DB_PASS', 'hunter'],
  ['PW', '123456'],
  ['LICENCE', 'Zq7s3cr3t/Xw+9k'],
])('masks %s=%s', (name, value) => {
  expect(masked(name, value)).toBe('is ***');
});

it.each([
  ['DB_PASS', '1'],
  ['AUTH', 'true'],
  ['NODE_ENV', 'production'],
  ['LIMIT', '100000000'],
  ['PLACE', import.meta.dirname],
])('keeps %s=%s', (name, value) => {
  expect(masked(name, value)).toBe(`is ${value}`);
});

it('masks the password of a URL', () => {
  expect(masked('DB', 'postgres://app:s3cret@db/app', 'wrong: s3cret')).toBe('wrong: ***');
});

it("masks the credentials of Compose services, but not a password that is a word, or a secret's file", () => {
  const variables = [
    ['REDIS_PASSWORD', 'x9-Tq2mm'],
    ['DB_URL', 'postgres://app:k4J8s@db/app'],
    ['POSTGRES_PASSWORD', 'postgres'],
    ['POSTGRES_PASSWORD_FILE', '/run/secrets/db'],
  ];
  const mask = new EnvironmentMask({}, {}, variables);
  expect(mask.text('x9-Tq2mm k4J8s postgres /run/secrets/db')).toBe('*** *** postgres /run/secrets/db');
});

it('masks single words and what an ellipsis leaves of a secret in excerpts, but no names', () => {
  const mask = new EnvironmentMask({}, {}, [['DB_PASSWORD', 'x9-Tq2mm-k4J8s']]);
  const texts = ['x9-Tq2mm-k4J8s', 'SET a x9-Tq2m… (2 kB)', '…mm-k4J8s b', 'x9-T…k4J8s', 'x…y'];
  expect(mask.excerpts({ texts, node: texts[0], atMs: 1 }, ['node'])).toEqual({
    texts: ['***', 'SET a ***… (2 kB)', '…*** b', '***…***', 'x…y'],
    node: texts[0],
    atMs: 1,
  });
});
