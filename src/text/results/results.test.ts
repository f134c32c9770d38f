/** Result files hold what matters, and text from the system under test is escaped. */
import { describe, expect, it } from 'vitest';
import type { Case } from './case.ts';
import { annotationsOf } from './github.ts';
import { junitOf } from './junit.ts';
import { markdownOf } from './markdown.ts';

const GOOD: Case = {
  subject: 'raft register on sim',
  name: 'seed 1',
  valid: true,
  reasons: [],
  durationMs: 30_000,
  reproduce: 'npx --no-install faultline test raft --seed 1',
  run: null,
  report: null,
};
const BAD: Case = {
  ...GOOD,
  name: 'seed 2',
  valid: false,
  reasons: ['stale read', 'and more'],
  report: 'runs/x/report.html',
};
const UNKNOWN: Case = {
  ...GOOD,
  name: 'seed 3',
  valid: 'unknown',
  reasons: ['no fault took effect'],
  reproduce: null,
};
const HOSTILE: Case = {
  ...BAD,
  subject: '<b>"x" & \u0000\u001b[31m\ud800',
  name: 'a, b: c',
  reasons: [
    ']]></failure><script>alert(1)</script>\r\n::error::no\n# title `code` | [a](javascript:b) <img> 100%',
  ],
  reproduce: "npx --no-install faultline test 'a```b'",
};

describe('JUnit XML', () => {
  it('has a suite for each subject, a failure for invalid and an error for unknown', () => {
    const xml = junitOf([GOOD, BAD, UNKNOWN, { ...GOOD, subject: 'kv set on sim' }]);
    expect(xml).toContain('<testsuites name="faultline" tests="4" failures="1" errors="1" time="120.000">');
    expect(xml.match(/<testsuite /g)).toHaveLength(2);
    expect(xml).toContain('name="seed 1" time="30.000"/>');
    expect(xml).toMatch(
      /name="seed 2" .*><failure type="invalid" message="stale read">stale read&#10;and more&#10;reproduce: npx/,
    );
    expect(xml).toContain('<error type="unknown" message="no fault took effect">');
  });

  it('escapes any text', () => {
    const xml = junitOf([HOSTILE]);
    expect(xml).toContain('classname="&lt;b&gt;&quot;x&quot; &amp; \ufffd\ufffd[31m\ufffd"');
    expect(xml.match(/<[/?]?[a-z]+/g)).toEqual([
      '<?xml',
      '<testsuites',
      '<testsuite',
      '<testcase',
      '<failure',
      '</failure',
      '</testcase',
      '</testsuite',
      '</testsuites',
    ]);
  });
});

describe('Markdown', () => {
  it('starts with the failures, and how to reproduce them', () => {
    const [title, sum, story, command] = markdownOf([GOOD, UNKNOWN, BAD]).split('\n\n');
    expect(title).toBe('### ❌ INVALID: raft register on sim');
    expect(sum).toBe('3 runs: 1 invalid, 1 unknown, 1 valid');
    expect(story).toBe('❌ **seed 2**: stale read');
    expect(command).toBe('```sh\nnpx --no-install faultline test raft --seed 1\n```');
    expect(markdownOf([GOOD])).toBe('### ✅ VALID: raft register on sim\n\n1 run: 1 valid\n');
    expect(markdownOf(Array(25).fill(BAD))).toContain('and 15 more');
  });

  it('escapes every special character of a value', () => {
    const text = markdownOf([HOSTILE]);
    expect(text).not.toMatch(/<|(?<!\\)\[|^# |^::/m);
    expect(text).toContain("````sh\nnpx --no-install faultline test 'a```b'\n````");
  });

  it('reveals hidden characters, neutralizes bidi controls, and truncates long values', () => {
    const reasons = [`\u202eevil\u0007${'x'.repeat(100_000)}`];
    const texts = [markdownOf([{ ...HOSTILE, reasons }]), ...annotationsOf([{ ...HOSTILE, reasons }])];
    for (const text of texts) {
      expect(text).toContain('\ufffdevil\ufffd');
      expect(text).not.toMatch(/[\u202e]|(?!\n)\p{Cc}/u);
    }
    expect(texts[0]!.length).toBeLessThan(3000);
  });
});

describe('annotations', () => {
  it('are one line each, errors before warnings', () => {
    expect(annotationsOf([GOOD, UNKNOWN, BAD])).toEqual([
      '::error title=raft register on sim%2C seed 2 is invalid::stale read%0Aand more' +
        '%0Areproduce: npx --no-install faultline test raft --seed 1%0Areport: runs/x/report.html',
      '::warning title=raft register on sim%2C seed 3 is unknown::no fault took effect',
    ]);
  });

  it('cannot be forged by a value', () => {
    const [line, ...more] = annotationsOf([HOSTILE]);
    expect(more).toEqual([]);
    expect(line).not.toMatch(/[\r\n]/);
    expect(line).toContain('100%25');
    expect(line).toContain('a%2C b%3A c');
  });
});
