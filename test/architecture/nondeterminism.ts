/**
 * Programs and pure code must get time, randomness and I/O through `Env`; any other source makes failures
 * irreproducible. The simulator traps the same names at run time, and this rule finds them statically.
 */

import { IN_PODS } from './layers.ts';
import type { Project, Source, Violation } from './project.ts';
import { globalReferences, type Reference } from './scopes.ts';
import { isFunction, type Node, nameOf, propertyOf, walk } from './syntax.ts';

const PURE = [
  /^src\/(core|sim|runtimes\/env|target|env\/(wire|durable))\//,
  /^src\/env\/[^/]+\.ts$/,
  /^(checkers|workloads|nemeses|targets)\//,
];
/** Targets and their clients. Clients of external servers may use promises. */
const PROGRAM = /^targets\/(?!external\/)/;
/** Installs the traps, so it must name the trapped globals. */
const TRAPPER = 'src/sim/guard.ts';

export function isPure(source: Source): boolean {
  return (
    !source.isTest &&
    PURE.some((pattern) => pattern.test(source.path)) &&
    !source.path.startsWith('targets/external/') &&
    !IN_PODS.test(source.path)
  );
}

const USE_ENV = 'Take it from the Env (now, monotonic, random, after)';
const SYNCHRONOUS = 'Handlers are synchronous; let the Env call back';
const BY_CODE_UNIT = 'It depends on the locale of the machine; compare with < and >';

const GLOBALS: ReadonlyMap<string, string> = new Map([
  ...names('setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate', USE_ENV),
  ...names('queueMicrotask performance crypto', USE_ENV),
  ...names('process globalThis global window self require fetch', 'A program sees nothing but its Env'),
  ...names('Intl', BY_CODE_UNIT),
  ...names('WeakRef FinalizationRegistry', 'Nobody knows when the collector runs; use a Map'),
]);

function names(words: string, fix: string): [string, string][] {
  return words.split(' ').map((word) => [word, fix]);
}

export function nondeterminism(project: Project): Violation[] {
  return project.code
    .filter((source) => isPure(source) && source.path !== TRAPPER)
    .flatMap((source) => [...bannedGlobals(source), ...bannedSyntax(source)]);
}

function violation(source: Source, node: Node, what: { problem: string; fix: string }): Violation {
  return { file: source.path, line: source.lineAt(node.start), ...what };
}

function bannedGlobals(source: Source): Violation[] {
  return globalReferences(source.program).flatMap((reference) => {
    const found = bannedGlobal(reference) ?? (PROGRAM.test(source.path) ? promise(reference) : undefined);
    return found === undefined ? [] : [violation(source, reference.node, found)];
  });
}

type Found = Pick<Violation, 'problem' | 'fix'>;

function bannedGlobal({ name, node, parent }: Reference): Found | undefined {
  const fix = GLOBALS.get(name);
  if (fix !== undefined) return { problem: `uses ${name}`, fix };
  const property = propertyOf(parent);
  if (name === 'Math' && (property === 'random' || property === 'pow')) {
    const better = property === 'random' ? USE_ENV : 'Its result differs between versions of Node; multiply';
    return { problem: `uses Math.${property}`, fix: better };
  }
  if (name !== 'Date' || property === 'UTC' || isDateOfGivenTime(node, parent)) return undefined;
  return { problem: 'reads the clock or time zone of the machine through Date', fix: USE_ENV };
}

function promise({ name }: Reference): Found | undefined {
  return name === 'Promise' ? { problem: 'uses Promise', fix: SYNCHRONOUS } : undefined;
}

/** `new Date(ms)` does not read the clock. */
function isDateOfGivenTime(node: Node, parent: Node): boolean {
  if (parent.type !== 'NewExpression') return false;
  return parent.callee === node && (parent.arguments as Node[]).length > 0;
}

function bannedSyntax(source: Source): Violation[] {
  const found: Violation[] = [];
  walk(source.program, (node) => {
    const banned = bannedNode(node) ?? (PROGRAM.test(source.path) ? asynchrony(node) : undefined);
    if (banned !== undefined) found.push(violation(source, node, banned));
  });
  return found;
}

function bannedNode(node: Node): Found | undefined {
  if (node.operator === '**' || node.operator === '**=')
    return { problem: 'uses **', fix: 'Its result differs between versions of Node; multiply' };
  if (node.type === 'ImportExpression')
    return { problem: 'imports dynamically', fix: 'Import at the top: what runs must not depend on timing' };
  const property = propertyOf(node);
  if (property === 'localeCompare' || property?.startsWith('toLocale'))
    return { problem: `uses ${property}`, fix: BY_CODE_UNIT };
  return undefined;
}

function asynchrony(node: Node): Found | undefined {
  const isAsync = (isFunction(node) && node.async === true) || node.type === 'AwaitExpression';
  return isAsync
    ? { problem: `is asynchronous (${nameOf(node.id) ?? node.type})`, fix: SYNCHRONOUS }
    : undefined;
}
