/** Instruments the functions of a module to report each step. Line numbers are preserved. */
import { type AnyNode, type Function as Fn, parse } from 'acorn';
import { hashString } from '../../core/random.ts';
import { clipped } from '../../core/wording.ts';
import { functionOf, type ProbeSite } from '../blame/experiment.ts';
import { HOOK, isAssertion, type Wrapping, wrappingsAt } from './sites.ts';

/** Maps a position to the original source. Lines count from 1, and columns from 0. */
export type Locate = (
  line: number,
  column: number,
) => { readonly file: string; readonly line: number; readonly column: number };

/** Holds the number of the module's first site. */
const FIRST = '__firstSite';
const TEXT_MAX = 70;

interface Scope {
  /** The enclosing class. */
  readonly owner: string;
  readonly name: string;
  /** What gives it that name. */
  readonly holder?: AnyNode;
  /** The outermost function, and the innermost. */
  readonly within?: ProbeSite['within'];
  readonly fn?: Fn;
}

/** `locate` maps a position in this code to the original source. */
export function instrumented(
  code: string,
  locate: Locate,
  sourceType: 'module' | 'script' = 'module',
): string {
  const program = parse(code, {
    ecmaVersion: 'latest',
    sourceType,
    locations: true,
    allowReturnOutsideFunction: true,
    allowAwaitOutsideFunction: true,
  });
  const positionOf = ({ loc }: AnyNode) => locate(loc!.start.line, loc!.start.column);
  const sites: ProbeSite[] = [];
  const wrappings: Wrapping[] = [];
  const visit = (node: AnyNode, outer: Scope): void => {
    if (isAssertion(node) || isCompiledExport(node)) return;
    let scope = nameScope(node, outer);
    // Helpers that a compiler has added, such as `__toESM`.
    if (scope.within === undefined && scope.name.startsWith('__')) return;
    if (isFunction(node)) {
      const within = scope.within ?? enclosingFunction(scope.name, scope.holder ?? node, node, locate);
      scope = { ...scope, within, fn: node };
    }
    for (const wrapping of scope.fn === undefined ? [] : wrappingsAt(node, scope.fn)) {
      const { kind, shown } = wrapping;
      const within = scope.within!;
      const id = `${functionOf({ within })} #${sites.length}`;
      sites.push({
        id,
        kind,
        line: positionOf(shown).line,
        text: shortened(code.slice(shown.start, shown.end)),
        within,
      });
      wrappings.push(wrapping);
    }
    for (const child of childrenOf(node)) visit(child, scope);
  };
  visit(program, { owner: '', name: '' });
  // A `var`, because with circular imports a function may be called before this line runs.
  const list = JSON.stringify(sites);
  const head = `var ${FIRST}=${HOOK}.add("${hashString(list)}",()=>${list});`;
  const isStrict = program.body.some((each) => 'directive' in each && each.directive === 'use strict');
  return `${isStrict ? '"use strict";' : ''}${head}${wrapped(code, wrappings).replace(/^#!/, '//')}`;
}

/** `holder` has the name of the function, and so its header. */
function enclosingFunction(name: string, holder: AnyNode, fn: Fn, locate: Locate): ProbeSite['within'] {
  const { file, line } = locate(holder.loc!.start.line, holder.loc!.start.column);
  const lastLine = locate(fn.loc!.end.line, fn.loc!.end.column - 1).line;
  return { name: name || '(anonymous)', file, line, lastLine };
}

function shortened(code: string): string {
  const text = code.replace(/\s+/g, ' ');
  return clipped(text, TEXT_MAX);
}

/** Outer wrappers come first in the list: at the same position they open first and close last. */
function wrapped(code: string, wrappings: readonly Wrapping[]): string {
  const insertions = wrappings.flatMap(({ around, before, after }, i) => [
    { at: around.start, order: i + 1, text: before.replace('$', `${FIRST}+${i}`) },
    { at: around.end, order: -i, text: after },
  ]);
  let [out, done] = ['', 0];
  for (const { at, text } of insertions.sort((a, b) => a.at - b.at || a.order - b.order)) {
    out += code.slice(done, at) + text;
    done = at;
  }
  return out + code.slice(done);
}

function nameScope(node: AnyNode, scope: Scope): Scope {
  if (scope.within !== undefined) return scope;
  switch (node.type) {
    case 'ClassDeclaration':
    case 'ClassExpression':
      return { ...scope, owner: node.id?.name ?? scope.name };
    case 'MethodDefinition':
    case 'PropertyDefinition':
    case 'Property': {
      const key = node.key.type === 'PrivateIdentifier' ? `#${node.key.name}` : keyName(node.key as AnyNode);
      return { ...scope, name: scope.owner === '' ? key : `${scope.owner}.${key}`, holder: node };
    }
    case 'VariableDeclarator':
      return node.id.type === 'Identifier' ? { ...scope, name: node.id.name, holder: node } : scope;
    case 'FunctionDeclaration':
      return { ...scope, name: node.id?.name ?? 'default', holder: node };
    default:
      return scope;
  }
}

function keyName(key: AnyNode): string {
  if (key.type === 'Identifier') return key.name;
  return key.type === 'Literal' ? String(key.value) : '[computed]';
}

function isFunction(node: AnyNode): node is Fn & AnyNode {
  return /^(FunctionDeclaration|FunctionExpression|ArrowFunctionExpression)$/.test(node.type);
}

function childrenOf(node: AnyNode): AnyNode[] {
  return Object.values(node)
    .flat()
    .filter((value): value is AnyNode => typeof (value as AnyNode | null)?.type === 'string');
}

/** The getters that a module's exports are compiled to are not the user's code. */
function isCompiledExport(node: AnyNode): boolean {
  return (
    node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === '__export'
  );
}
