/**
 * esbuild rejects top-level await in CommonJS output. During the conversion, each `await x` is therefore a
 * call of an undeclared function, about which esbuild can assume nothing.
 */
import { decode, encode } from '@jridgewell/sourcemap-codec';
import { type AnyNode, type CallExpression, type Position, parse } from 'acorn';

/** JavaScript as esbuild prints it, and its source map as JSON. */
export interface MappedCode {
  readonly code: string;
  readonly map: string;
}

/** Replaces some text within one line. */
type Edit = readonly [at: Position, removed: string, inserted: string];

const AWAIT = '__sim_await';
const FOR_AWAIT = '__sim_for_await';

export function withAwaitsAsCalls(module: MappedCode): MappedCode {
  const edits: Edit[] = [];
  visitNodes(module.code, (node) => {
    const { start, end } = node.loc!;
    if (node.type === 'AwaitExpression') edits.push([start, 'await', `${AWAIT}(`], [end, '', ')']);
    if (node.type === 'ForOfStatement' && node.await) {
      const iterable = node.right.loc!;
      edits.push(
        [start, 'for await', 'for'],
        [iterable.start, '', `${FOR_AWAIT}((`],
        [iterable.end, '', '))'],
      );
    }
    // Only functions have parameters, and an await inside a function needs no change.
    return !('params' in node);
  });
  return edited(module, edits);
}

export function withAwaitsRestored(converted: MappedCode): MappedCode {
  const edits: Edit[] = [];
  visitNodes(converted.code, (node) => {
    const { start, end } = node.loc!;
    if (isCallOf(node, AWAIT)) edits.push([start, AWAIT, '(await'], [end, '', ')']);
    if (node.type === 'ForOfStatement' && isCallOf(node.right, FOR_AWAIT))
      edits.push([start, 'for', 'for await'], [node.right.loc!.start, FOR_AWAIT, '']);
    return true;
  });
  return edited(converted, edits);
}

function isCallOf(node: AnyNode, name: string): node is CallExpression {
  return node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === name;
}

/** Visits a node before its children, and skips those if `visit` returns false. */
function visitNodes(code: string, visit: (node: AnyNode) => boolean): void {
  const pending: AnyNode[] = [parse(code, { ecmaVersion: 'latest', sourceType: 'module', locations: true })];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (!visit(node)) continue;
    for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') pending.push(child);
  }
}

/** Also moves the columns of the source map. Of two edits at one position, the first ends up on the left. */
function edited({ code, map }: MappedCode, edits: readonly Edit[]): MappedCode {
  const lines = code.split(/(?<=[\n\u2028\u2029])/);
  const fields = JSON.parse(map) as { readonly mappings: string };
  const mappings = decode(fields.mappings);
  const fromTheRight = edits.toSorted(([a], [b]) => a.column - b.column).reverse();
  for (const [{ line, column }, removed, inserted] of fromTheRight) {
    const text = lines[line - 1]!;
    lines[line - 1] = text.slice(0, column) + inserted + text.slice(column + removed.length);
    for (const segment of mappings[line - 1] ?? [])
      if (segment[0] >= column + removed.length) segment[0] += inserted.length - removed.length;
  }
  return { code: lines.join(''), map: JSON.stringify({ ...fields, mappings: encode(mappings) }) };
}
