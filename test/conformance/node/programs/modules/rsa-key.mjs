// An RSA key without a source of randomness: the product of two Mersenne primes.
const [p, q, e] = [2n ** 1279n - 1n, 2n ** 607n - 1n, 65537n];
const inverse = (a, m) => (a === 1n ? 1n : m - (inverse(m % a, a) * m - 1n) / a);
const d = inverse(e, (p - 1n) * (q - 1n));
const encode = (n) => Buffer.from(n.toString(16).replace(/^.(..)*$/, '0$&'), 'hex').toString('base64url');
const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) };
export const jwk = {
  kty: 'RSA',
  ...Object.fromEntries(Object.entries(numbers).map(([name, n]) => [name, encode(n)])),
};
