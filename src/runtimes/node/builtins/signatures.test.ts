import crypto from 'node:crypto';
import { expect, it } from 'vitest';
import { seededEncrypt } from './signatures.ts';

const { publicKey, privateKey } = crypto.generateKeyPairSync('rsa', { modulusLength: 1024 });
const pem = publicKey.export({ type: 'spki', format: 'pem' });

it.each([
  ['a key object', publicKey, {}],
  ['a PEM text', pem, {}],
  ['options', { key: pem, oaepHash: 'sha256', oaepLabel: 'a' }, { oaepHash: 'sha256', oaepLabel: 'a' }],
])('encrypts for %s with padding from the seed', (_, key, options) => {
  const [first, again, other] = [1, 1, 2].map((seed) =>
    seededEncrypt({ entropy: { fill: (bytes) => bytes.fill(seed) } }, key, Buffer.from('secret')),
  );
  expect(crypto.privateDecrypt({ ...options, key: privateKey }, first).toString()).toBe('secret');
  expect(again).toEqual(first);
  expect(other).not.toEqual(first);
});
