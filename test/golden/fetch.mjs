/**
 * Fetches the public corpora at pinned commits, and arranges them as the tests in this directory read them.
 * The expected verdicts are those of each project's own tests. Nothing that is fetched is executed.
 *
 * Usage: node test/golden/fetch.mjs DIRECTORY
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/**
 * `histories` returns the path of each history in the repository, its name in the corpus, and its verdict.
 */
const SOURCES = {
  porcupine: {
    repository: 'anishathalye/porcupine',
    commit: '55508eb201b314c218d7e8412c3ea4b9499a5f53',
    histories: ({ matchText }) => [
      ...matchText('porcupine_test.go', /checkJepsen\(t, (\d+), (\w+)\)/g).map(([, number, valid]) => {
        const name = `etcd_${number.padStart(3, '0')}.log`;
        return { file: `test_data/jepsen/${name}`, name, expected: valid === 'true' };
      }),
      ...matchText('porcupine_test.go', /checkKv\(t, "(.+)", (\w+), true\)/g).map(([, name, valid]) => ({
        file: `test_data/kv/${name}.txt`,
        name: `kv-${name}.txt`,
        expected: valid === 'true',
      })),
    ],
  },
  knossos: {
    repository: 'jepsen-io/knossos',
    commit: '9b2c79e93c601fff49d7886963cc4fd7b61b728d',
    histories: ({ matchPaths }) =>
      matchPaths(/^data\/(\w+-register)\/(good|bad)\/(.+\.edn)$/gm).map(([file, model, verdict, name]) => ({
        file,
        name: `${model}-${verdict}-${name}`,
        expected: { model, valid: verdict === 'good' },
      })),
  },
  'elle-cli': {
    repository: 'ligurio/elle-cli',
    commit: '0e3fd6ea923f8c2f1ee89f153e0e413530b1fa43',
    histories: ({ matchText }) =>
      matchText(
        'test.sh',
        /run_test (\d) "--model (\S+) (histories\/elle\/\S+)(?: --consistency-models (\S+))?"/g,
      ).map(([, exitCode, kind, file, model = 'strict-serializable']) => ({
        file,
        name: path.basename(file),
        expected: { kind, model, valid: exitCode === '0' },
      })),
  },
  awdit: {
    repository: 'lassemoldrup/AWDIT',
    commit: 'cde5da557913c5a6eb5906d24f4bf20afca76b19',
    histories: ({ matchPaths }) =>
      matchPaths(/^histories\/tests\/(.+\.txt)$/gm).map(([file, name]) => ({ file, name })),
  },
  isovista: {
    repository: 'hengxin/IsoVista',
    commit: '3547971f2eaf308507b25d620e9b6f3e35eb8129',
    histories: () =>
      ['dgraph_si.txt', 'pg_ser_bug.txt', 'yugabyte_tcc.txt'].map((name) => ({
        file: `history/bugs/${name}`,
        name,
      })),
  },
};

function fetchCorpus({ repository, commit, histories }, directory) {
  const clone = mkdtempSync(path.join(tmpdir(), 'faultline-corpus-'));
  const git = (...args) => execFileSync('git', args, { cwd: clone, maxBuffer: Number.POSITIVE_INFINITY });
  const read = (file) => git('show', `${commit}:${file}`);
  try {
    git('init', '--quiet');
    git('remote', 'add', 'origin', `https://github.com/${repository}`);
    // Some repositories are large, so git fetches a file only when it is read.
    git('fetch', '--quiet', '--depth=1', '--filter=blob:none', 'origin', commit);
    const found = histories({
      matchText: (file, pattern) => [...String(read(file)).matchAll(pattern)],
      matchPaths: (pattern) => [...String(git('ls-tree', '-r', '--name-only', commit)).matchAll(pattern)],
    });
    // One request fetches all the histories.
    git('sparse-checkout', 'set', '--no-cone', ...found.map(({ file }) => `/${file}`));
    git('checkout', '--quiet', commit);
    for (const { file, name } of found) {
      mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
      writeFileSync(path.join(directory, name), read(file));
    }
    const verdicts = Object.fromEntries(found.map(({ name, expected }) => [name, expected]));
    writeFileSync(path.join(directory, 'expected.json'), JSON.stringify(verdicts));
    console.log(`${repository}: ${found.length} histories`);
  } finally {
    rmSync(clone, { recursive: true });
  }
}

const [directory] = process.argv.slice(2);
if (directory === undefined) {
  console.error('usage: node test/golden/fetch.mjs DIRECTORY');
  process.exit(2);
}
for (const [name, source] of Object.entries(SOURCES)) fetchCorpus(source, path.join(directory, name));
writeFileSync(path.join(directory, 'sources.json'), JSON.stringify(SOURCES, null, 2));
