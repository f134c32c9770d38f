/** The fast path for EDN must read exactly what the general reader does. */
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { cases } from '../../test/tiers.ts';
import { Texts } from './testing/texts.ts';

const texts = new Texts();
afterAll(() => texts.remove());

const plain = fc
  .oneof(
    fc.nat(3),
    fc.nat(2000).map((n) => n * 1024),
  )
  .map(String);
const odd = fc.constantFrom(
  ...['nil', 'nile', '-1', '-0', '007', '999999999', '2147483648', '9007199254740993', '1.5', '3N', 'true'],
  ...[
    ':x',
    ':a/very-long-keyword',
    ':12345678',
    ':2345678',
    ':é',
    '"é"',
    '"a b"',
    '"\\n"',
    '"a longer string"',
  ],
);
const atom = fc.oneof({ weight: 8, arbitrary: plain }, { weight: 1, arbitrary: odd });
const vectorOf = (items: fc.Arbitrary<readonly string[]>) =>
  fc
    .tuple(items, fc.constantFrom(' ', ' ', ' ', ' ', ' ', ' ', ', '))
    .map(([all, blank]) => `[${all.join(blank)}]`);
const result = fc.oneof(atom, fc.constant('nil'), vectorOf(fc.array(atom, { maxLength: 3 })));
const micro = vectorOf(fc.tuple(fc.constantFrom(':r', ':append', ':w'), atom, result));
const txn = vectorOf(fc.array(micro, { maxLength: 3 }));

function outcome(text: string, chunkBytes: number): unknown {
  return texts.errorMessageOf(text, { chunkBytes }) ?? [...texts.read(text, { chunkBytes }).history];
}

it('reads what the general reader reads, in chunks of any size', () => {
  const ops = fc.array(fc.tuple(fc.constantFrom('0', '0', '0', ':nemesis'), txn), {
    minLength: 1,
    maxLength: 6,
  });
  fc.assert(
    fc.property(ops, fc.integer({ min: 1, max: 2000 }), (all, chunkBytes) => {
      const lines = all.flatMap(([process, value]) =>
        ['invoke', 'ok'].map((type) => `{:type :${type}, :f :txn, :value ${value}, :process ${process}}\n`),
      );
      // A discarded form sends a map to the general reader.
      const general = lines.map((line) => line.replace('{', '{#_0 '));
      expect(outcome(lines.join(''), chunkBytes)).toEqual(outcome(general.join(''), 4096));
    }),
    { numRuns: cases(1000) },
  );
});

it('reads maps whose keys differ from those of the map before', () => {
  const extra = fc.subarray([
    ':key 1',
    ':keys 2',
    ':ke 3',
    ':node"n1"',
    ':node "n2"',
    ':error :e',
    ':f :read',
  ]);
  const blank = fc.constantFrom(' ', ', ', ',', '\n        ');
  const map = fc.tuple(
    extra.chain((more) => {
      const fields = [':type :invoke', ':f :write', ':value 1', ...more];
      return fc.shuffledSubarray(fields, { minLength: fields.length });
    }),
    blank,
    fc.constantFrom('}', ' }'),
  );
  fc.assert(
    fc.property(fc.array(map, { minLength: 2, maxLength: 4 }), (maps) => {
      const lines = [...maps, ...maps].map(
        ([fields, gap, end], i) => `{${[`:process ${i}`, ...fields].join(gap)}${end}\n`,
      );
      const general = lines.map((line) => line.replace('{', '{#_0 '));
      expect(outcome(lines.join(''), 4096)).toEqual(outcome(general.join(''), 4096));
    }),
    { numRuns: cases(300) },
  );
});

it('reads a transaction that is larger than its buffer', () => {
  const list = Array.from({ length: 20_000 }, (_, i) => i);
  const line = (type: string, read: string) =>
    `{:type :${type}, :process 0, :f :txn, :value [[:r 1 ${read}]]}\n`;
  const { history } = texts.read(line('invoke', 'nil') + line('ok', `[${list.join(' ')}]`), {
    chunkBytes: 1 << 20,
  });
  expect(history.valueAt(1)).toEqual([['r', 1, list]]);
});
