/**
 * The built declarations against those of the release, checked by the compiler. Function parameters are
 * compared bivariantly there, so that a type may gain a member; the consumer program is compiled strictly.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { baseline, COMMITS } from './baseline.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** Types that users construct: every value that was valid must stay valid. */
const INPUTS = `AsyncClient Bug Checker CheckerPlugin CheckResult ClientProgram Completion Invocation Nemesis
  NodeProgram ServerCommand ServerTarget Setting Target Tested TestedSeeds Workload`.split(/\s+/);

/**
 * These return the target that they were given. Target types are inputs and may be widened, for example by
 * making a field optional, so only the parameters are compared.
 */
const TARGET_CASTS = ['isServerTarget', 'programTarget', 'serverTarget'];

/**
 * A result or a nemesis may name a format, a reason, a pace, a capability or a kind of fault that was added
 * since.
 */
const OPEN_UNIONS: Readonly<Record<string, string>> = {
  'type FormatName =': "import('faultline/checkers').FormatName",
  'type ReasonCode =': "import('faultline/testing').TestOutcome['causes'][number]['code']",
  'type Capability =': "import('faultline').Capability",
  'type FaultKind =': "import('faultline').FaultKind",
  'readonly pace?:': "import('faultline').Scenario['pace']",
};

const CONSUMERS = [
  'fixtures/consumer.ts',
  'fixtures/consumer-3870c82a.ts',
  'fixtures/consumer-3cd3832b.ts',
  'fixtures/consumer-08e85d8a.ts',
];

/** Compiles `files` inside this package, where `faultline` resolves to dist/ through package.json. */
async function compilerErrors(files: Record<string, string>, options: object = {}): Promise<string> {
  mkdirSync(path.join(ROOT, '.cache'), { recursive: true });
  const dir = mkdtempSync(path.join(ROOT, '.cache/compat-types-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const file of [
    ...COMMITS.map((commit) => `released/${commit}/declarations.d.ts`),
    ...CONSUMERS,
    'fixtures/project/volatile.ts',
  ])
    cpSync(new URL(file, import.meta.url), path.join(dir, file));
  for (const file of COMMITS.map((commit) => path.join(dir, `released/${commit}/declarations.d.ts`))) {
    const widened = Object.entries(OPEN_UNIONS).reduce(
      (text, [start, current]) => text.replaceAll(start, `${start} ${current} |`),
      readFileSync(file, 'utf8'),
    );
    writeFileSync(file, widened);
  }
  const compilerOptions = {
    target: 'ES2022',
    module: 'NodeNext',
    types: ['node'],
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    allowImportingTsExtensions: true,
    ...options,
  };
  const config = JSON.stringify({ compilerOptions, files: Object.keys(files) });
  for (const [file, text] of Object.entries({ ...files, 'tsconfig.json': config }))
    writeFileSync(path.join(dir, file), text);
  const { all, exitCode } = await execa('tsc', ['--pretty', 'false'], {
    cwd: dir,
    preferLocal: true,
    reject: false,
    all: true,
  });
  if (exitCode === 0) return '';
  const quote = (line: string, file: string, row: string) =>
    `${line} ${files[file]?.split('\n')[Number(row) - 1] ?? ''}\n`;
  return all.replace(/^(\S+)\((\d+),\d+\):/gm, quote) || 'the compiler did not run';
}

it('the programs written against the releases compile', async () => {
  const imports = CONSUMERS.map((file) => `import './${file}';`);
  expect(await compilerErrors({ 'main.ts': imports.join('\n') })).toBe('');
});

it.each(COMMITS)('every type and signature that %s exports stays assignable', async (commit) => {
  const released = baseline<Record<string, { module: string; types: Record<string, number> }>>(
    commit,
    'types.json',
  );
  const values = baseline<Record<string, Record<string, string>>>(commit, 'exports.json');
  released['faultline/vitest'] = released['faultline/testing']!;
  expect(Object.values(released).flatMap(({ types }) => Object.keys(types))).toEqual(
    expect.arrayContaining(INPUTS),
  );
  const lines = [
    `/// <reference path="released/${commit}/declarations.d.ts" />`,
    'type Assignable<From extends To, To> = [From, To];',
    'type Either<A, B> = [A] extends [B] ? unknown : A;',
  ];
  const check = (from: string, to: string) =>
    lines.push(`type T${lines.length} = Assignable<${from}, ${to}>;`);
  Object.entries(released).forEach(([entry, { module, types }], i) => {
    lines.push(`import type * as old${i} from '${module}';`, `import type * as new${i} from '${entry}';`);
    for (const name of Object.keys(values[entry]!)) {
      const [before, after] = [`typeof old${i}.${name}`, `typeof new${i}.${name}`];
      if (TARGET_CASTS.includes(name)) check(`Parameters<${before}>`, `Parameters<${after}>`);
      else check(after, before);
    }
    for (const [name, arity] of Object.entries(types)) {
      const type = arity === 0 ? name : `${name}<${Array(arity).fill('any')}>`;
      const [before, after] = [`old${i}.${type}`, `new${i}.${type}`];
      check(`keyof ${before}`, `keyof ${after}`);
      // Other types may be widened, such as a union of codes, or extended, such as a result.
      if (INPUTS.includes(name)) check(before, after);
      else check(after, `Either<${before}, ${after}>`);
    }
  });
  expect(await compilerErrors({ 'main.ts': lines.join('\n') }, { strictFunctionTypes: false })).toBe('');
});
