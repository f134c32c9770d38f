/** Helpers shared by the recorder and the tests, so that both observe a command in the same way. */
import { execFileSync } from 'node:child_process';

/** The released commits, each with its project in `fixtures/`. */
export const RELEASES = {
  '83dc679': 'project',
  '3f510be7': 'project-3f510be7',
  '3870c82a': 'project-3870c82a',
  '3cd3832b': 'project-3cd3832b',
  '08e85d8a': 'project-08e85d8a',
};

/** The release that is checked out in this directory. */
export function releaseAt(dir) {
  const head = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: dir, encoding: 'utf8' });
  const commit = Object.keys(RELEASES).find((each) => head.startsWith(each));
  if (commit === undefined) throw new Error(`${dir} is not a checkout of a release`);
  return commit;
}

export function valuesAt(json, field) {
  const step = (values, key) => values.flatMap((value) => (key === '*' ? (value ?? []) : [value?.[key]]));
  return field
    .split('.')
    .reduce(step, [json])
    .filter((value) => value !== undefined);
}

export function listeningUrl(child) {
  return new Promise((resolve, reject) => {
    let output = '';
    const read = (chunk) => {
      output += chunk;
      const url = /(http:\/\/127\.0\.0\.1:\d+)\D/.exec(output)?.[1];
      if (url !== undefined) resolve(url);
    };
    child.stdout.on('data', read);
    child.stderr.on('data', read);
    child.once('exit', () => reject(new Error(`serve exited: ${output}`)));
  });
}

/** The server of 3870c82a's project as it was when its regression was kept: it ignores its journal. */
export function withLostWrites(server) {
  return server.replace(/new Map\(entries.*/, 'new Map();');
}

/** What a loaded target has taken from its YAML files. */
export function targetFacts(target) {
  const { layout, clientRole, survivesLostDisks, versions, upgradedNodes, clients, settings } = target;
  const defaults = Object.fromEntries(Object.entries(settings).map(([name, each]) => [name, each.default]));
  const workloads = Object.keys(clients);
  const { recoverWithinS, failoverWithinS } = target;
  const bounds = { recoverWithinS, failoverWithinS };
  return { layout, clientRole, survivesLostDisks, versions, upgradedNodes, workloads, defaults, bounds };
}
