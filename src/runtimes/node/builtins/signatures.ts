/**
 * ECDSA and RSA-PSS signatures and RSA-OAEP encryption are randomized, and OpenSSL's generator cannot be
 * seeded. These are computed here instead, with a nonce or salt from the program's entropy.
 */
import crypto, { type KeyObject } from 'node:crypto';
import type { Entropy } from '../../../sim/kernel/entropy.ts';
import type { ProgramHost } from '../program-host.ts';

interface SignOptions {
  readonly key: KeyObject;
  readonly dsaEncoding?: string;
  readonly padding?: number;
  readonly saltLength?: number;
}

const { RSA_NO_PADDING, RSA_PKCS1_PADDING, RSA_PKCS1_PSS_PADDING, RSA_PSS_SALTLEN_DIGEST } = crypto.constants;

/** The order of each curve's generator, in hexadecimal. */
const ORDERS: Readonly<Record<string, string>> = {
  prime256v1: 'ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551',
  secp256k1: 'fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141',
  secp384r1: `${'f'.repeat(48)}c7634d81f4372ddf581a0db248b0a77aecec196accc52973`,
  secp521r1: `01${'f'.repeat(65)}a51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409`,
};

const toInteger = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);
const toBytes = (value: bigint, size: number): Buffer =>
  Buffer.from(value.toString(16).padStart(size * 2, '0'), 'hex');

/** Undefined for a key that is still encoded. */
function parsedKey(key: unknown): KeyObject | undefined {
  if (key instanceof crypto.KeyObject) return key;
  const isWebKey = Object(key)[Symbol.toStringTag] === 'CryptoKey';
  return isWebKey ? crypto.KeyObject.from(key as crypto.webcrypto.CryptoKey) : undefined;
}

/** The key argument of `crypto.sign`, in any of its forms. */
function signOptionsOf(given: unknown): SignOptions {
  const hasOptions = Object(given).key !== undefined;
  const inner = hasOptions ? (given as { key: unknown }).key : given;
  const key = parsedKey(inner) ?? crypto.createPrivateKey(given as string);
  return { ...(hasOptions ? (given as object) : {}), key };
}

/** Whether `signDigest` must replace OpenSSL for this key. */
function isRandomized(host: ProgramHost, { key, padding }: SignOptions): boolean {
  const type = key.asymmetricKeyType!;
  const curve = key.asymmetricKeyDetails?.namedCurve;
  if (type === 'rsa') return padding === RSA_PKCS1_PSS_PADDING;
  if (type === 'ed25519' || type === 'ed448') return false;
  return (curve !== undefined && curve in ORDERS) || host.unsupported(`signing with a ${curve ?? type} key`);
}

function signDigest(entropy: Entropy, hash: string, digest: Buffer, options: SignOptions): Buffer {
  return options.key.asymmetricKeyType === 'ec'
    ? ecdsa(entropy, digest, options)
    : rsaPss(entropy, hash, digest, options);
}

/** A random scalar and its point, whose coordinates are as long as the scalar. */
export function randomPoint(entropy: Entropy, curve: string): Readonly<Record<'d' | 'x' | 'y', Buffer>> {
  const size = ORDERS[curve]!.length / 2;
  const random = Buffer.alloc(size + 8);
  entropy.fill(random);
  const d = toBytes((toInteger(random) % (BigInt(`0x${ORDERS[curve]}`) - 1n)) + 1n, size);
  const ecdh = crypto.createECDH(curve);
  ecdh.setPrivateKey(d);
  const point = ecdh.getPublicKey();
  return { d, x: point.subarray(1, 1 + size), y: point.subarray(1 + size) };
}

function ecdsa(entropy: Entropy, digest: Buffer, { key, dsaEncoding }: SignOptions): Buffer {
  const curve = key.asymmetricKeyDetails!.namedCurve!;
  const order = BigInt(`0x${ORDERS[curve]}`);
  const nonce = randomPoint(entropy, curve);
  const secret = toInteger(Buffer.from(key.export({ format: 'jwk' }).d!, 'base64url'));
  const message = toInteger(digest) >> BigInt(Math.max(0, digest.length * 8 - order.toString(2).length));
  const r = toInteger(nonce.x) % order;
  const s = (inverse(toInteger(nonce.d), order) * (message + r * secret)) % order;
  if (dsaEncoding === 'ieee-p1363') return Buffer.concat([r, s].map((each) => toBytes(each, nonce.d.length)));
  const der = (tag: number, body: Buffer): Buffer =>
    Buffer.from([tag, ...(body.length > 127 ? [0x81] : []), body.length, ...body]);
  // One more bit keeps the integer positive.
  const integers = [r, s].map((each) => der(0x02, toBytes(each, (each.toString(2).length >> 3) + 1)));
  return der(0x30, Buffer.concat(integers));
}

function inverse(value: bigint, modulus: bigint): bigint {
  let [a, b, x, y] = [value, modulus, 1n, 0n];
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return (x + modulus) % modulus;
}

/** MGF1 of RFC 8017, appendix B.2.1. */
function applyMask(hash: string, seed: Buffer, block: Buffer): void {
  for (let at = 0, counter = 0n; at < block.length; counter++)
    for (const byte of crypto.createHash(hash).update(seed).update(toBytes(counter, 4)).digest())
      if (at < block.length) block[at++]! ^= byte;
}

/** RSAES-OAEP of RFC 8017, section 7.1.1. The message fits. */
export function seededOaep(
  entropy: Entropy,
  hash: string,
  message: Uint8Array,
  label: Uint8Array,
  key: KeyObject,
): Buffer {
  const digest = crypto.createHash(hash).update(label).digest();
  const encoded = Buffer.alloc(Math.ceil(key.asymmetricKeyDetails!.modulusLength! / 8));
  const [seed, block] = [encoded.subarray(1, 1 + digest.length), encoded.subarray(1 + digest.length)];
  block.set(digest);
  block.set([1, ...message], block.length - message.length - 1);
  entropy.fill(seed);
  applyMask(hash, seed, block);
  applyMask(hash, block, seed);
  return crypto.publicEncrypt({ key, padding: RSA_NO_PADDING }, encoded);
}

/** `crypto.publicEncrypt`, with which a client sends its password to MySQL 8. */
export function seededEncrypt(host: ProgramHost, given: unknown, data: unknown): Buffer {
  // The real function validates the arguments.
  const real = crypto.publicEncrypt(given as string, data as Buffer);
  const { key: inner = given, padding, oaepHash = 'sha1', oaepLabel = '', encoding } = Object(given);
  if (padding === RSA_NO_PADDING) return real;
  if (padding === RSA_PKCS1_PADDING) return host.unsupported('crypto.publicEncrypt with RSA_PKCS1_PADDING');
  const [message, label] = [data, oaepLabel].map((each) =>
    ArrayBuffer.isView(each)
      ? Buffer.from(each.buffer, each.byteOffset, each.byteLength)
      : Buffer.from(each, encoding),
  );
  const key = parsedKey(inner) ?? crypto.createPublicKey(given as string);
  return seededOaep(host.entropy, oaepHash, message!, label!, key);
}

/** EMSA-PSS of RFC 8017, section 9.1.1. */
function rsaPss(entropy: Entropy, hash: string, digest: Buffer, { key, saltLength }: SignOptions): Buffer {
  const hashOf = (...parts: Buffer[]) => crypto.createHash(hash).update(Buffer.concat(parts)).digest();
  const { modulusLength = 0 } = key.asymmetricKeyDetails!;
  const size = Math.ceil((modulusLength - 1) / 8);
  const block = Buffer.alloc(size - digest.length - 1);
  const saltMax = block.length - 1;
  const wanted = saltLength === RSA_PSS_SALTLEN_DIGEST ? digest.length : (saltLength ?? saltMax);
  const salt = block.subarray(block.length - (wanted < 0 ? saltMax : wanted));
  entropy.fill(salt);
  const seed = hashOf(Buffer.alloc(8), digest, salt);
  block[block.length - salt.length - 1] = 1;
  applyMask(hash, seed, block);
  block[0]! &= 0xff >> (size * 8 - modulusLength + 1);
  const leading = Buffer.alloc(Math.ceil(modulusLength / 8) - size);
  return crypto.privateEncrypt(
    { key, padding: RSA_NO_PADDING },
    Buffer.concat([leading, block, seed, Buffer.of(0xbc)]),
  );
}

/** `crypto.sign` without a callback. The real function runs first, because it validates the arguments. */
export function seededSign(
  host: ProgramHost,
  hash: string | null | undefined,
  data: Buffer,
  key: unknown,
): Buffer {
  const signature = crypto.sign(hash, data, key as string);
  const options = signOptionsOf(key);
  if (!isRandomized(host, options)) return signature;
  const name = hash ?? 'sha256';
  return signDigest(host.entropy, name, crypto.createHash(name).update(data).digest(), options);
}

/** `crypto.createSign`. */
export function seededSigner(host: ProgramHost, hash: string, streamOptions?: object): crypto.Sign {
  const signer = crypto.createSign(hash, streamOptions);
  const digester = crypto.createHash(hash);
  const { update, sign } = signer;
  return Object.assign(signer, {
    update(data: string, encoding: crypto.Encoding): crypto.Sign {
      update.call(signer, data, encoding);
      digester.update(data, encoding);
      return signer;
    },
    sign(key: unknown, encoding?: BufferEncoding | 'buffer'): Buffer | string {
      const real = Reflect.apply(sign, signer, [key]) as Buffer;
      const options = signOptionsOf(key);
      const signature = isRandomized(host, options)
        ? signDigest(host.entropy, hash, digester.digest(), options)
        : real;
      return encoding === undefined || encoding === 'buffer' ? signature : signature.toString(encoding);
    },
  });
}
