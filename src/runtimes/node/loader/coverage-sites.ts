/** Finds the statements, functions and `catch` blocks of a module, and where a probe can precede each. */
import { type AnyNode, type CallExpression, parse } from 'acorn';

/** The syntax that makes a probe valid at its offset. None needs closing text. */
export type ProbeForm = 'statement' | 'unbraced-body' | 'arrow-body';

export interface Site {
  readonly kind: 'statement' | 'function' | 'catch';
  /** The function that it is, or is in. */
  readonly name: string;
  /** Offsets in the code: of the site, and of its probe. */
  readonly start: number;
  readonly at: number;
  readonly form: ProbeForm;
}

/** The identifier in the source, which a compiler may have renamed. */
export type OriginalName = (node: AnyNode & { name: string }) => string;

const TOP_LEVEL = '(top level)';
const ANONYMOUS = '(anonymous)';
const NAME_CHARS_MAX = 60;
const NO_CODE = /^(FunctionDeclaration|EmptyStatement|BlockStatement)$/;
/** The statements that compilers add to a module, such as the definition of `__importDefault`. */
const GENERATED = /^(var __\w+ =|var \w+_exports = \{\};|__export\d*\(|module\.exports = __toCommonJS)/;
const ASSERT = /(^|\.)(assert|ok|strict)$/;

/** Throws if the code cannot be parsed. */
export function sitesOf(code: string, originalName: OriginalName): Site[] {
  const sites: Site[] = [];
  const assertions: CallExpression[] = [];
  const ancestors: AnyNode[] = [];
  const isGenerated = (start: number) => GENERATED.test(code.slice(start, start + 80));
  const visit = (node: AnyNode, outer: string): void => {
    if (ancestors.length === 1 && isGenerated(node.start)) return;
    const name = 'params' in node ? functionName(node, ancestors, originalName) : outer;
    for (const site of ownSites(node, ancestors.at(-1))) sites.push({ ...site, name });
    if (node.type === 'CallExpression' && node.arguments.length === 1 && ASSERT.test(pathOf(node.callee)))
      assertions.push(node);
    ancestors.push(node);
    for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') visit(child, name);
    ancestors.pop();
  };
  const options = { allowReturnOutsideFunction: true, allowAwaitOutsideFunction: true };
  visit(parse(code, { ecmaVersion: 'latest', ...options }), TOP_LEVEL);
  // Node makes the message of such an assertion from the source text at its column, which must not move.
  const fixed = assertions.map(({ start, end }) => [code.lastIndexOf('\n', start) + 1, end] as const);
  return sites.filter(
    ({ start, at }) => !isGenerated(start) && !fixed.some(([from, to]) => at >= from && at < to),
  );
}

type Unnamed = Omit<Site, 'name'>;

function ownSites(node: AnyNode, parent: AnyNode | undefined): Unnamed[] {
  switch (node.type) {
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression': {
      const { body } = node;
      const isMethod = parent?.type === 'MethodDefinition' || (parent?.type === 'Property' && parent.method);
      const start = isMethod ? parent.start : node.start;
      if (body.type !== 'BlockStatement')
        return [{ kind: 'function', start, at: body.start, form: 'arrow-body' }];
      const at = body.body.findLast(isDirective)?.end ?? body.start + 1;
      return [{ kind: 'function', start, at, form: 'statement' }];
    }
    case 'CatchClause':
      // esbuild's source map has the brace, but not the keyword.
      return [{ kind: 'catch', start: node.body.start, at: node.body.start + 1, form: 'statement' }];
    case 'Program':
      return inList(node.body, 0);
    case 'BlockStatement':
      return inList(node.body, node.start + 1);
    case 'StaticBlock':
      return inList(node.body, node.body[0]?.start ?? 0);
    case 'SwitchCase':
      return inList(node.consequent, node.consequent[0]?.start ?? 0);
    case 'IfStatement':
      return [...asBody(node.consequent), ...(node.alternate ? asBody(node.alternate) : [])];
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'WhileStatement':
    case 'DoWhileStatement':
      return asBody(node.body);
    default:
      return [];
  }
}

function isDirective(node: AnyNode): boolean {
  return 'directive' in node && node.directive !== undefined;
}

/** A probe follows the statement before, so that in most code it ends a line and moves no column. */
function inList(statements: readonly AnyNode[], firstAt: number): Unnamed[] {
  return statements.flatMap((each, i) =>
    NO_CODE.test(each.type) || isDirective(each)
      ? []
      : { kind: 'statement', start: each.start, at: statements[i - 1]?.end ?? firstAt, form: 'statement' },
  );
}

function asBody({ type, start }: AnyNode): Unnamed[] {
  return NO_CODE.test(type) ? [] : [{ kind: 'statement', start, at: start, form: 'unbraced-body' }];
}

function functionName(fn: AnyNode, ancestors: readonly AnyNode[], originalName: OriginalName): string {
  const nameOf = (node: AnyNode | null | undefined): string =>
    node?.type === 'Identifier' ? originalName(node) : node ? pathOf(node) : '';
  const holderName = (node: AnyNode | undefined, depth: number): string => {
    const holder = ancestors.at(-depth);
    if (node !== undefined && 'id' in node && node.id) return nameOf(node.id);
    switch (holder?.type) {
      case 'VariableDeclarator':
        return nameOf(holder.id);
      case 'AssignmentExpression':
      case 'AssignmentPattern':
        return nameOf(holder.left);
      case 'Property':
        return pathOf(holder.key);
      case 'MethodDefinition':
      case 'PropertyDefinition':
        return [holderName(ancestors.at(-depth - 2), depth + 3), pathOf(holder.key)]
          .filter(Boolean)
          .join('.');
      case 'CallExpression':
      case 'NewExpression':
        return holder.callee === node ? '' : callbackName(holder.callee, holder.arguments[0]);
      default:
        return '';
    }
  };
  return holderName(fn, 1).replace(/\s+/g, ' ').slice(0, NAME_CHARS_MAX) || ANONYMOUS;
}

/** `on('error') callback` */
function callbackName(callee: AnyNode, first: AnyNode | undefined): string {
  const method = pathOf(callee).split('.').at(-1);
  const argument = first?.type === 'Literal' && typeof first.value === 'string' ? `('${first.value}')` : '';
  return method ? `${method}${argument} callback` : '';
}

/** The text of `a`, `a.b.c`, or `(0, a.b)`, which is what an import compiles to. */
function pathOf(node: AnyNode): string {
  if (node.type === 'Identifier') return node.name;
  if (node.type === 'PrivateIdentifier') return `#${node.name}`;
  if (node.type === 'Literal') return String(node.value);
  if (node.type === 'SequenceExpression') return pathOf(node.expressions.at(-1)!);
  if (node.type !== 'MemberExpression') return '';
  return [pathOf(node.object), pathOf(node.property)].filter(Boolean).join('.');
}
