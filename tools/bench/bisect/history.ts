/**
 * A synthetic git history: a bundled target as a user's project, and 30 commits that add comments, change the
 * timing of every timer, or break the code until the next commit. One of them also adds a mutant.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execaSync } from 'execa';
import { KeyedRandom } from '../../../src/core/random.ts';
import type { Mutant } from '../../mutation/sample.ts';
import { DIST } from '../../paths.ts';

const COMMITS = 30;
const COMMENTS_PER_COMMIT = 5;
const BROKEN_RATIO = 0.1;
const TIMING_RATIO = 0.5;
const IMPORT = /(from |import\(?)\s*'(\.[^']+)'/g;

export const TARGET_FILE = './target.js';

export interface History {
  readonly good: string;
  readonly culprit: string;
}

export function createHistory(dir: string, target: string, mutant: Mutant): History {
  const random = new KeyedRandom(0, mutant.id);
  const git = (...args: string[]) =>
    execaSync('git', ['-c', 'user.name=bench', '-c', 'user.email=bench@localhost', ...args], { cwd: dir })
      .stdout;
  const write = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(dir, file)), { recursive: true });
    writeFileSync(path.join(dir, file), text);
  };
  const commit = (subject: string) => {
    git('add', '--all');
    git('commit', '--quiet', '--no-gpg-sign', '-m', subject);
    return git('rev-parse', 'HEAD');
  };
  const sources = sourcesOf(`targets/${target}/index.js`);
  const comments = new Map<string, number[]>([...sources.keys()].map((file) => [file, []]));
  const culpritAt = 1 + random.int(COMMITS);
  const hashes: string[] = [];
  let slackMs = 0;
  git('init', '--quiet');
  write('.gitignore', 'runs\n');
  for (let number = 0; number <= COMMITS; number++) {
    const files = [mutant.file, ...random.shuffle([...sources.keys()])].slice(0, COMMENTS_PER_COMMIT);
    for (const file of files) comments.get(file)!.push(random.pick(topLevelOffsets(sources.get(file)!)));
    if (random.chance(TIMING_RATIO)) slackMs = random.int(30) / 10;
    // A commit next to the culprit that does not load would make the answer ambiguous.
    const isBroken = ![0, culpritAt - 1, culpritAt, COMMITS].includes(number) && random.chance(BROKEN_RATIO);
    for (const [file, code] of sources) {
      const notes = comments.get(file)!.map((at, i) => ({ start: at, end: at, text: `// Note ${i}.\n` }));
      const { mutation } = mutant;
      const bug =
        number >= culpritAt && file === mutant.file
          ? [{ ...mutation, text: `${MARK}(${mutation.text})` }]
          : [];
      write(file, edited(code, [...notes, ...bug]).replace(/'[./]+\/src\/index\.js'/g, "'faultline'"));
    }
    write(TARGET_FILE, targetModule(target, slackMs) + (isBroken ? '}\n' : ''));
    hashes.push(commit(`Commit ${number}`));
  }
  return { good: hashes[0]!, culprit: hashes[culpritAt]! };
}

/** Identifies the mutant's hunk. */
export const MARK = '/* mutant */';

function targetModule(target: string, slackMs: number): string {
  return `import target from './targets/${target}/index.js';

const SLACK_MS = ${slackMs};

function program(env) {
  const after = env.after.bind(env);
  env.after = (ms, fn) => after(ms < 10 ? ms : ms + SLACK_MS, fn);
  return target.program(env);
}

export default { ...target, program };
`;
}

/** The compiled module and all that it imports, except for the SDK. */
function sourcesOf(file: string, sources = new Map<string, string>()): Map<string, string> {
  if (sources.has(file) || file === 'src/index.js') return sources;
  const code = readFileSync(path.join(DIST, file), 'utf8').replace(/\/\/# sourceMappingURL=.*/, '');
  sources.set(file, code);
  for (const [, , name] of code.matchAll(IMPORT))
    sourcesOf(path.posix.join(path.posix.dirname(file), name!), sources);
  return sources;
}

function topLevelOffsets(code: string): number[] {
  return [0, ...[...code.matchAll(/^(export|function|class|const) /gm)].map(({ index }) => index)];
}

function edited(code: string, edits: readonly { start: number; end: number; text: string }[]): string {
  return edits
    .toSorted((a, b) => b.start - a.start)
    .reduce((text, edit) => text.slice(0, edit.start) + edit.text + text.slice(edit.end), code);
}
