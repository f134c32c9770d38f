/** crypto, zlib, WebAssembly, dates, process and the standard streams. */
import crypto from 'node:crypto';
import { once } from 'node:events';
import os from 'node:os';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { parseArgs, promisify } from 'node:util';
import zlib from 'node:zlib';

const ids = new Set(Array.from({ length: 2000 }, () => crypto.randomUUID()));
console.log(ids.size, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test([...ids][0]));
const dice = new Set(Array.from({ length: 300 }, () => crypto.randomInt(1, 7)));
const mean = Array.from({ length: 10_000 }, Math.random).reduce((a, b) => a + b) / 10_000;
console.log([...dice].sort(), mean > 0.47 && mean < 0.53, (await promisify(crypto.randomBytes)(5)).length);
const partly = crypto.randomFillSync(Buffer.alloc(24), 8, 8);
console.log([0, 8, 16].map((at) => partly.readBigUInt64BE(at) === 0n));
console.log((await promisify(crypto.pbkdf2)('password', 'salt', 2, 8, 'sha256')).toString('hex'));
console.log(Buffer.from(await globalThis.crypto.subtle.digest('SHA-1', Buffer.from('x'))).toString('hex'));
try {
  crypto.randomBytes(-1);
} catch (error) {
  console.log(error.code);
}

const hmacKey = await crypto.subtle.importKey(
  'raw',
  Buffer.from('key'),
  { name: 'HMAC', hash: 'SHA-256' },
  false,
  ['sign', 'verify'],
);
const signature = await crypto.subtle.sign('HMAC', hmacKey, Buffer.from('x'));
const verify = (data) => crypto.subtle.verify('HMAC', hmacKey, signature, Buffer.from(data));
console.log(Buffer.from(signature).toString('hex'), await verify('x'), await verify('y'));

const compressed = new Blob(['web streams']).stream().pipeThrough(new CompressionStream('gzip'));
console.log(await text(compressed.pipeThrough(new DecompressionStream('gzip'))));
const plain = 'some text, '.repeat(20_000);
console.log(String(await promisify(zlib.gunzip)(await promisify(zlib.gzip)(plain))) === plain);
const chunks = Readable.from([plain.slice(0, 100), plain.slice(100)]);
console.log((await text(chunks.pipe(zlib.createGzip()).pipe(zlib.createGunzip()))) === plain);
const brotli = await buffer(Readable.from(['short']).pipe(zlib.createBrotliCompress()));
console.log(String(zlib.brotliDecompressSync(brotli)));
const deflate = zlib.createDeflateRaw();
for (const message of ['first', 'first again']) {
  deflate.write(message);
  await new Promise((resolve) => deflate.flush(zlib.constants.Z_SYNC_FLUSH, resolve));
  console.log(deflate.read().toString('hex'), deflate instanceof zlib.DeflateRaw);
}
deflate.close();
await promisify(zlib.gunzip)('not gzip').catch((error) => console.log(error.code));
const [broken] = await once(zlib.createInflate().end('not deflate'), 'error');
console.log(broken.code);

const { instance } = await WebAssembly.instantiate(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]));
console.log(instance instanceof WebAssembly.Instance, new WeakRef(ids).deref() === ids);

class Later extends Date {}
const date = new Date(2024, 1, 29, 23, 30);
console.log(date.toISOString(), String(date), date.getHours(), Date.parse('2024-02-29T23:30') === +date);
console.log(new Later(5) instanceof Later, structuredClone(date) instanceof Date, typeof Date());

process.env.NUMBER = 5;
console.log(process.env.NUMBER === '5', String(process), typeof os.hostname(), os.EOL === '\n');
console.log(parseArgs({}).positionals, JSON.stringify(await text(process.stdin)));
process.stdout.write(Buffer.from('é').subarray(0, 1));
process.stdout.write(Buffer.from('é\n').subarray(1));
console.log('%s %d %o', 'formatted', 1, new Map([[1, { a: [2] }]]));
