// Signatures and their keys, in `node:crypto` and in Web Crypto.
import crypto from 'node:crypto';
import { jwk } from './modules/rsa-key.mjs';

const { subtle } = globalThis.crypto;
const data = Buffer.from('message');
const keysOf = async (algorithm) =>
  algorithm.name.startsWith('RSA')
    ? {
        privateKey: await subtle.importKey('jwk', jwk, algorithm, true, ['sign']),
        publicKey: await subtle.importKey('jwk', { kty: 'RSA', n: jwk.n, e: jwk.e }, algorithm, true, [
          'verify',
        ]),
      }
    : subtle.generateKey(algorithm, true, ['sign', 'verify']);

// Signatures go to standard error, which must repeat in the simulator but may differ from Node's.
for (const algorithm of [
  { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' },
  { name: 'RSA-PSS', hash: 'SHA-384', saltLength: 48 },
  { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-512' },
  { name: 'ECDSA', namedCurve: 'P-384', hash: { name: 'SHA-256' } },
  { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
  { name: 'Ed25519' },
  { name: 'HMAC', hash: 'SHA-256' },
]) {
  const keys = await keysOf(algorithm);
  const { privateKey = keys, publicKey = keys } = keys;
  const signature = await subtle.sign(algorithm, privateKey, data);
  console.error(Buffer.from(signature).toString('hex'));
  const verify = (...args) => subtle.verify(algorithm, publicKey, ...args);
  console.log(algorithm.name, signature.byteLength, await verify(signature, data));
  // Cut at the end: an RSA-PSS signature whose first byte happens to be zero is valid without that byte.
  console.log(await verify(signature, Buffer.from('other')), await verify(signature.slice(0, -1), data));
  console.log(
    (await subtle.exportKey(algorithm.name.startsWith('RSA') ? 'spki' : 'raw', publicKey)).byteLength,
  );
  if (algorithm.hash === undefined || publicKey === privateKey) continue;
  console.log(await subtle.sign(algorithm, publicKey, data).catch((error) => error.name));
  const padding = algorithm.name === 'RSA-PSS' ? { padding: crypto.constants.RSA_PKCS1_PSS_PADDING } : {};
  const key = { key: crypto.KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }), ...padding };
  for (const each of [
    crypto.sign('sha256', data, key),
    new crypto.Sign('sha256').update(data).sign(key),
    crypto.createSign('RSA-SHA256').update(data).sign(key),
  ]) {
    console.error(each.toString('hex'));
    console.log(crypto.verify('sha256', data, key, each));
  }
}
