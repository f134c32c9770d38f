/** A limit of the simulator stops the run and is named. It never looks like the program's own failure. */
import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { inSimulator } from '../conformance/node/harness.ts';
import { projectOf } from '../conformance/node/project.ts';

const run = (main, files = {}) => inSimulator(`${projectOf({ 'main.cjs': main, ...files })}/main.cjs`);

const ODD_KEY = generateKeyPairSync('ec', { namedCurve: 'secp224r1' }).privateKey.export({
  type: 'sec1',
  format: 'pem',
});

const notSimulated = (message) => ({ code: 'not-simulated', message: expect.stringMatching(message) });

describe('the run names', () => {
  it.each([
    ["require('net')._createServerHandle()", /net\._createServerHandle, used at \S*main\.cjs:1/],
    ["require('tls').SecureContext()", /tls\.SecureContext/],
    ["require('cluster').on('exit', () => {}).fork()", /cluster\.fork/],
    ["require('v8').promiseHooks.onInit(() => {})", /v8\.promiseHooks\.onInit/],
    ['process.report.getReport()', /process\.report\.getReport/],
    ['Object.freeze(Object.prototype)', /Object\.freeze of a built-in object, used at/],
    ["process.env.TZ = 'Mars/Olympus'", /time zone "Mars\/Olympus"/],
    [
      `crypto.subtle.generateKey({ name: 'RSA-PSS', hash: 'SHA-1', modulusLength: 512,
        publicExponent: Buffer.of(1, 0, 1) }, true, ['sign']).catch(() => {})`,
      /crypto\.subtle\.generateKey with RSA-PSS/,
    ],
    ["new (require('crypto').ECDH)('prime256v1')", /crypto\.ECDH/],
    [`require('crypto').sign('sha1', Buffer.of(), ${JSON.stringify(ODD_KEY)})`, /with a secp224r1 key/],
    ["require('child_process').spawn('node', ['main.cjs'])", /spawn without stdio: "inherit"/],
    ["require('child_process').spawn('git', { stdio: 'inherit' })", /its command is "git"/],
    ['setTimeout(() => { const p = Map.prototype; p.has = p.get; })', /change of Map\.prototype\.has/],
    ["const q = require('querystring'); setTimeout(() => delete q.encode)", /of querystring\.encode/],
    ["new (require('perf_hooks').PerformanceObserver)(() => {}).observe({ type: 'http' })", /"http" entries/],
    ["import('data:text/javascript,').catch(() => {})", /importing a data: URL/],
    ['setTimeout(function () { Object.getPrototypeOf(this).own = 1; })', /of Timeout\.prototype\.own/],
    ['process.seteuid(0)', /process\.seteuid/],
    [
      // Node waits for the rest of an escape sequence with a timer of its own.
      "const s = new (require('stream').PassThrough)(); require('readline').emitKeypressEvents(s);" +
        "s.on('keypress', () => {}).write('\\x1b')",
      /^Node's .*node:internal.* is not simulated: a real Timeout/,
    ],
  ])('%s, although the program catches the error', async (code, message) => {
    await expect(run(`try { ${code} } catch { process.exit(1); }`)).rejects.toMatchObject(
      notSimulated(message),
    );
  });

  it('an API that the program retries forever', async () => {
    vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '1');
    onTestFinished(() => vi.unstubAllEnvs());
    await expect(
      run("for (;;) try { require('child_process').execSync('true'); break; } catch {}"),
    ).rejects.toMatchObject(notSimulated(/child_process\.execSync/));
  });
});

describe('a native addon', () => {
  const packageOf = (index) => ({ 'node_modules/p/index.js': index, 'node_modules/p/a.node': '' });

  it.each([
    [
      'the program catches the error and exits',
      "try { require('p'); } catch { process.exit(1); }",
      "require('./a.node');",
    ],
    ['the program catches the error and continues', "try { require('p'); } catch {}", "require('./a.node');"],
    [
      'its package throws another error',
      "require('p');",
      "try { require('./a.node'); } catch { throw new Error('no binding'); }",
    ],
    [
      'its package loads it at the first use',
      "const p = require('p'); setTimeout(() => { try { p(); } catch {} });",
      "module.exports = () => require('./a.node');",
    ],
    [
      'its package keeps the error for the first use',
      "setTimeout(require('p'));",
      "try { require('./a.node'); } catch (cause) { module.exports = () => { throw new Error('no binding', { cause }); }; }",
    ],
  ])('stops the run if %s', async (_, main, index) => {
    await expect(run(main, packageOf(index))).rejects.toMatchObject(notSimulated(/native addon \S+a\.node/));
  });

  it("does not hide the program's own crash if its package falls back to JavaScript", async () => {
    const index = "try { require('./a.node'); } catch { exports.kind = 'fallback'; }";
    const observed = await run("console.log(require('p').kind); null.x;", packageOf(index));
    expect(observed).toMatchObject({ stdout: 'fallback\n', status: 1 });
  });
});
