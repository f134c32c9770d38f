/** The part of `crypto.subtle` that tokens and signed cookies need. The real one runs on the thread pool. */
import crypto from 'node:crypto';
import type { NodeHost } from '../host.ts';
import { afterJob } from './thread-pool.ts';
import { rejectingEach } from './unsupported.ts';

type Algorithm = string | { readonly name: string };
type Key = crypto.webcrypto.CryptoKey;
export type Bytes = ArrayBuffer | ArrayBufferView;

const REJECTED = [
  'encrypt',
  'decrypt',
  'generateKey',
  'deriveKey',
  'deriveBits',
  'exportKey',
  'wrapKey',
  'unwrapKey',
];

export function viewOf(bytes: Bytes): Uint8Array {
  return ArrayBuffer.isView(bytes)
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : new Uint8Array(bytes);
}

export function subtleCrypto(host: NodeHost): object {
  const job = <T>(compute: () => T): Promise<T> =>
    new Promise((resolve) => {
      const result = compute();
      afterJob(host, () => resolve(result));
    });
  const hmac = (api: string, key: Key, data: Bytes): Buffer => {
    const { name, hash } = key.algorithm as crypto.webcrypto.HmacKeyAlgorithm;
    if (name !== 'HMAC') host.unsupported(`crypto.subtle.${api} with ${name}`);
    return crypto.createHmac(hashName(hash), crypto.KeyObject.from(key)).update(viewOf(data)).digest();
  };
  return {
    ...rejectingEach(host, 'crypto.subtle.', REJECTED),
    // It only parses.
    importKey: crypto.subtle.importKey.bind(crypto.subtle),
    digest: (algorithm: Algorithm, data: Bytes) =>
      job(() => new Uint8Array(crypto.createHash(hashName(algorithm)).update(viewOf(data)).digest()).buffer),
    sign: (_: Algorithm, key: Key, data: Bytes) => job(() => new Uint8Array(hmac('sign', key, data)).buffer),
    verify: (_: Algorithm, key: Key, signature: Bytes, data: Bytes) =>
      job(() => hmac('verify', key, data).equals(viewOf(signature))),
  };
}

function hashName(algorithm: Algorithm): string {
  return (typeof algorithm === 'string' ? algorithm : algorithm.name).replace('-', '');
}
