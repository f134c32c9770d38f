// Encryption, key derivation and key wrapping. Random results go to standard error, where they must repeat.
import { jwk } from './modules/rsa-key.mjs';

const { subtle } = crypto;
const hex = (bytes) => Buffer.from(bytes).toString('hex');
const failure = (error) => [error.constructor.name, error.name, error.code, error.message].join();
const [data, iv] = [Buffer.from('sixteen bytes...'), Buffer.alloc(16, 7)];

for (const algorithm of [
  { name: 'PBKDF2', hash: 'SHA-1', salt: iv, iterations: 3 },
  { name: 'HKDF', hash: 'SHA-256', salt: iv, info: data },
]) {
  const base = await subtle.importKey('raw', data, algorithm.name, false, ['deriveBits', 'deriveKey']);
  console.log(hex(await subtle.deriveBits(algorithm, base, 128)));
  console.log(await subtle.deriveBits(algorithm, base, 7).catch(failure));
  for (const cipher of [
    { name: 'AES-CBC', iv },
    { name: 'AES-CTR', counter: Buffer.alloc(16, 255), length: 4 },
    { name: 'AES-GCM', iv, additionalData: data, tagLength: 96 },
  ]) {
    const key = await subtle.deriveKey(algorithm, base, { ...cipher, length: 256 }, false, [
      'encrypt',
      'decrypt',
    ]);
    const encrypted = await subtle.encrypt(cipher, key, Buffer.concat([data, data]));
    console.log(key instanceof CryptoKey, hex(encrypted), hex(await subtle.decrypt(cipher, key, encrypted)));
    console.log(await subtle.decrypt(cipher, key, encrypted.slice(1)).then(hex, failure));
    console.log(await subtle.exportKey('raw', key).catch(failure));
  }
}

for (const algorithm of [{ name: 'ECDH', namedCurve: 'P-384' }, { name: 'X25519' }, { name: 'X448' }]) {
  const generate = () => subtle.generateKey(algorithm, false, ['deriveBits']);
  const secret = async (own, peer) =>
    hex(await subtle.deriveBits({ ...algorithm, public: peer.publicKey }, own.privateKey, 256));
  const [a, b] = [await generate(), await generate()];
  console.error(await secret(a, b));
  console.log((await secret(a, b)) === (await secret(b, a)), a.privateKey.extractable, a.publicKey.usages);
}

const key = await subtle.generateKey({ name: 'AES-GCM', length: 128 }, true, ['encrypt']);
const kw = await subtle.generateKey({ name: 'AES-KW', length: 192 }, false, ['wrapKey', 'unwrapKey']);
const oaep = { name: 'RSA-OAEP', hash: 'SHA-256', label: iv };
const publicKey = await subtle.importKey('jwk', { ...jwk, d: undefined }, oaep, true, ['encrypt', 'wrapKey']);
const privateKey = await subtle.importKey('jwk', jwk, oaep, true, ['decrypt', 'unwrapKey']);
for (const [format, algorithm, wrapping, unwrapping] of [
  ['raw', 'AES-KW', kw, kw],
  ['raw', oaep, publicKey, privateKey],
  ['jwk', oaep, publicKey, privateKey],
]) {
  const wrapped = await subtle.wrapKey(format, key, wrapping, algorithm);
  const copy = await subtle.unwrapKey(format, wrapped, unwrapping, algorithm, 'AES-GCM', true, ['encrypt']);
  console.error(hex(wrapped));
  console.log(hex(await subtle.exportKey('raw', copy)) === hex(await subtle.exportKey('raw', key)));
}
const encrypted = await subtle.encrypt(oaep, publicKey, data);
console.error(hex(encrypted));
console.log(hex(await subtle.decrypt(oaep, privateKey, encrypted)));
console.log(await subtle.encrypt(oaep, publicKey, Buffer.alloc(999)).catch(failure));
console.log(
  await subtle.digest('MD5', data).catch(failure),
  await subtle.digest('SHA-1', 'text').catch(failure),
);

const hmac = await subtle.importKey('raw', iv, { name: 'HMAC', hash: 'SHA-384' }, false, ['sign']);
console.log(hex(await subtle.sign('HMAC', hmac, data)), hex(await subtle.digest('SHA-512', data)));
console.log(await subtle.verify('HMAC', hmac, data, data).catch(failure));
