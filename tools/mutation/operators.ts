/**
 * Mutation operators: move a boundary, negate a condition, remove a call. They apply to the compiled
 * JavaScript, so nothing needs to be rebuilt.
 */
import { type AnyNode, parse } from 'acorn';

export interface Mutation {
  /** The range of the expression, and its replacement. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** A description, such as `< became <=`. */
  readonly what: string;
}

/** The replacement of each operator. */
const OPERATORS: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '+': '-',
  '-': '+',
  '&&': '||',
  '||': '&&',
};
/** Logging and assertions: removing them changes no behaviour. */
const IDLE_CALLS = /^(this\.)?(#?env\.)?(log|assert)\(|\.log\(|^assert\(|^super\(/;

/** All mutations of a module, in source order. */
export function mutationsOf(code: string): Mutation[] {
  const found: Mutation[] = [];
  const program = parse(code, { ecmaVersion: 2022, sourceType: 'module' });
  visit(program, (node) => {
    const mutation = mutationAt(node, code);
    if (mutation !== null) found.push(mutation);
    // No checker sees the arguments of an assertion or a log call.
    return !(node.type === 'ExpressionStatement' && IDLE_CALLS.test(code.slice(node.start, node.end)));
  });
  return found;
}

/** Whether the mutation is inside a function, and not in the initialization of a module or class. */
export function isInFunction({ start, end }: Mutation, code: string): boolean {
  let isIn = false;
  visit(parse(code, { ecmaVersion: 2022, sourceType: 'module' }), (node) => {
    const isAround = node.start <= start && end <= node.end;
    isIn ||= isAround && node.type.includes('Function');
    return isAround;
  });
  return isIn;
}

function visit(node: AnyNode, enter: (node: AnyNode) => boolean): void {
  if (!enter(node)) return;
  for (const value of Object.values(node))
    for (const child of [value].flat())
      if (typeof child === 'object' && child !== null && 'type' in child) visit(child as AnyNode, enter);
}

function mutationAt(node: AnyNode, code: string): Mutation | null {
  if (node.type === 'BinaryExpression' || node.type === 'LogicalExpression') {
    const other = OPERATORS[node.operator];
    // A plus also concatenates strings, where a minus is a trivial mutant.
    const isText = node.operator === '+' && /['"`]/.test(code.slice(node.start, node.end));
    if (other === undefined || isText) return null;
    const at = code.indexOf(node.operator, node.left.end);
    const what = `\`${node.operator}\` became \`${other}\``;
    const { start, end } = node;
    return {
      start,
      end,
      text: code.slice(start, at) + other + code.slice(at + node.operator.length, end),
      what,
    };
  }
  if (node.type === 'ExpressionStatement' && node.expression.type === 'CallExpression') {
    const isIdle = IDLE_CALLS.test(code.slice(node.start, node.end));
    const { start, end } = node.expression;
    return isIdle ? null : { start, end, text: 'undefined', what: 'a call was left out' };
  }
  if (node.type === 'IfStatement') {
    const { start, end } = node.test;
    return { start, end, text: `!(${code.slice(start, end)})`, what: 'a condition was turned round' };
  }
  if (node.type === 'Literal' && typeof node.value === 'boolean')
    return {
      start: node.start,
      end: node.end,
      text: String(!node.value),
      what: `\`${node.value}\` became \`${!node.value}\``,
    };
  return null;
}

/** The global function that returns whether the mutant with a given number is enabled. */
export const SWITCH = '__isMutant';

/** The code with all these mutations, each behind the switch. They may be nested. */
export function switchable(
  code: string,
  mutations: readonly (Mutation & { readonly number: number })[],
): string {
  const insertions = mutations
    .toSorted((a, b) => b.end - a.end)
    .flatMap(({ start, end, text, number }) => [
      { at: start, text: `(${SWITCH}(${number})?(${text}):(` },
      { at: end, text: '))' },
    ]);
  return insertions
    .sort((a, b) => a.at - b.at)
    .reduceRight((out, { at, text }) => out.slice(0, at) + text + out.slice(at), code);
}
