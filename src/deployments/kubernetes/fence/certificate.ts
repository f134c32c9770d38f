/** Makes an X.509 certificate (RFC 5280). Node can only read one, and the node image has no `openssl`. */
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';

const TAG = {
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  utf8: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  version: 0xa0,
  extensions: 0xa3,
} as const;
const OID = { ecdsaWithSha256: '2a8648ce3d040302', commonName: '550403', subjectAltName: '551d11' } as const;
const VERSION_3 = 2;

/** Both parts are in PEM format. The certificate never expires, because its key ends with the process. */
export function selfSignedCertificate(host: string): { readonly key: string; readonly cert: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = der('sequence', oid('ecdsaWithSha256'));
  const name = der('sequence', der('set', der('sequence', oid('commonName'), der('utf8', host))));
  const altName = der(
    'sequence',
    oid('subjectAltName'),
    der('octets', der('sequence', der('dnsName', host))),
  );
  const serialNumber = der('integer', Buffer.of(1));
  const validity = der(
    'sequence',
    der('utcTime', '000101000000Z'),
    der('generalizedTime', '99991231235959Z'),
  );
  const body = der(
    'sequence',
    der('version', der('integer', Buffer.of(VERSION_3))),
    serialNumber,
    algorithm,
    name,
    validity,
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    der('extensions', der('sequence', altName)),
  );
  const signature = der('bits', Buffer.of(0), sign('sha256', body, privateKey));
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(der('sequence', body, algorithm, signature)).toString(),
  };
}

function oid(name: keyof typeof OID): Buffer {
  return der('oid', Buffer.from(OID[name], 'hex'));
}

/** Encodes a value of less than 64 KiB. DER demands the shortest form of its length. */
function der(tag: keyof typeof TAG, ...parts: readonly (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(TAG[tag], ...size), content]);
}
