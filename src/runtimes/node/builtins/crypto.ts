/** `node:crypto` and Web Crypto. Hashes and ciphers are the real ones; randomness comes from the seed. */
import crypto from 'node:crypto';
import type { ProgramHost } from '../program-host.ts';
import { seededEncrypt, seededSign, seededSigner } from './signatures.ts';
import { type Bytes, subtleCrypto, viewOf } from './subtle-crypto.ts';
import { withCallback } from './thread-pool.ts';
import { overriding, rejecting, rejectingPresent } from './unsupported.ts';

type AnyFunction = (...args: never[]) => unknown;

/** These draw from OpenSSL's generator, which cannot be seeded. */
const RANDOMIZED = [
  ...['generateKey', 'generateKeyPair', 'generatePrime'].flatMap((name) => [name, `${name}Sync`]),
  ...['createDiffieHellman', 'createDiffieHellmanGroup', 'getDiffieHellman', 'createECDH'],
  ...['DiffieHellman', 'DiffieHellmanGroup', 'encapsulate', 'randomUUIDv7'],
];

function webcrypto(host: ProgramHost): object {
  return {
    getRandomValues<T extends ArrayBufferView>(array: T): T {
      host.entropy.fill(viewOf(array));
      return array;
    },
    randomUUID(): string {
      const bytes = Buffer.alloc(16);
      host.entropy.fill(bytes);
      bytes[6] = (bytes[6]! & 0x0f) | 0x40;
      bytes[8] = (bytes[8]! & 0x3f) | 0x80;
      return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
    },
    subtle: subtleCrypto(host),
  };
}

function simulatedCrypto(host: ProgramHost): object {
  const web = host.builtin<crypto.webcrypto.Crypto>('webcrypto');
  /** Synchronous, or with a callback as the last argument. */
  const eitherForm = (compute: AnyFunction) => {
    const asynchronous = withCallback(host, compute);
    return (...args: unknown[]): unknown =>
      typeof args.at(-1) === 'function' ? asynchronous(...args) : compute(...(args as never[]));
  };
  // Each calls the real function first, which validates the arguments.
  const randomBytes = eitherForm((size: number) => web.getRandomValues(crypto.randomBytes(size)));
  const randomFillSync = (buffer: Bytes, offset = 0, size?: number): Bytes => {
    crypto.randomFillSync(buffer as Buffer, offset, size);
    const width = (buffer as Uint8Array).BYTES_PER_ELEMENT ?? 1;
    host.entropy.fill(
      viewOf(buffer).subarray(offset * width, size === undefined ? undefined : (offset + size) * width),
    );
    return buffer;
  };
  const randomInt = (...bounds: [number] | [number, number]): number => {
    crypto.randomInt(...(bounds as [number]));
    const [min, max] = bounds.length === 1 ? [0, bounds[0]] : bounds;
    return min + Math.floor(host.entropy.unit() * (max - min));
  };
  function Sign(hash: string, options?: object): crypto.Sign {
    return seededSigner(host, hash, options);
  }
  return overriding(crypto, {
    ...rejectingPresent(host, 'crypto', crypto, RANDOMIZED),
    // Its static `convertKey` only computes.
    ECDH: Object.assign(rejecting(host, 'crypto.ECDH'), { convertKey: crypto.ECDH.convertKey }),
    ...Object.fromEntries(
      ['randomBytes', 'pseudoRandomBytes', 'prng', 'rng'].map((name) => [name, randomBytes]),
    ),
    randomFillSync,
    randomFill: withCallback(host, randomFillSync),
    randomInt: eitherForm(randomInt),
    randomUUID: web.randomUUID,
    getRandomValues: web.getRandomValues,
    webcrypto: web,
    subtle: web.subtle,
    pbkdf2: withCallback(host, crypto.pbkdf2Sync),
    scrypt: withCallback(host, crypto.scryptSync),
    hkdf: withCallback(host, crypto.hkdfSync),
    checkPrime: withCallback(host, crypto.checkPrimeSync),
    sign: eitherForm((hash: string, data: Buffer, key: unknown) => seededSign(host, hash, data, key)),
    publicEncrypt: (key: unknown, data: Bytes | string) => seededEncrypt(host, key, data),
    createSign: Sign,
    Sign: Object.assign(Sign, { prototype: crypto.Sign.prototype }),
    verify: eitherForm(crypto.verify),
  });
}

/** `webcrypto` is the global `crypto`, not a module that a program can import. */
export const CRYPTO_MODULES = { crypto: simulatedCrypto, webcrypto } as const;
