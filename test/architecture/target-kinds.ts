/**
 * Behaviour depends on a target's `kind` and a deployment's capabilities. Code that infers the one from
 * fields, or the other from a name, is forgotten when a kind or a deployment is added.
 */
import type { Project, Violation } from './project.ts';

const PRODUCT = /^(src|targets|workloads|checkers|nemeses|reports)\//;
const BANS = [
  {
    pattern: /[!=]== ('sim'|SIMULATOR\b)/,
    home: /^src\/core\/scenario\.ts$/,
    problem: "compares a deployment's name with the simulator's",
    fix: 'Ask the deployment for `deterministic`, or call isSimulated(scenario)',
  },
  {
    pattern: /\bis(Server|Compose|Maelstrom)Target\(|'(command|maelstrom|stack|program)' in [\w.]*target\b/,
    home: /^src\/target\/(unloaded|server-target)\.ts$/,
    problem: 'infers the kind of a target from its fields',
    fix: 'Read traitsOf(target), or narrow on target.kind',
  },
];

export function targetKinds(project: Project): Violation[] {
  return project.code
    .filter(({ isTest, path }) => !isTest && PRODUCT.test(path))
    .flatMap(({ path, lines }) =>
      BANS.filter(({ home }) => !home.test(path)).flatMap(({ pattern, problem, fix }) =>
        lines.flatMap((text, i) => (pattern.test(text) ? { file: path, line: i + 1, problem, fix } : [])),
      ),
    );
}
