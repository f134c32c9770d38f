/**
 * Small changes to a program that compile and are likely to be wrong, as mutation testing has them: a
 * boundary moved, a condition turned round, a step left out. They are made in the compiled text, so that
 * nothing needs to be built again.
 */
import { type AnyNode, parse } from 'acorn';

export interface Mutation {
  /** What is put in the place of this expression. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** What was done: `< became <=`. */
  readonly what: string;
}

/** The operator that takes the place of each. */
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
/** Calls whose absence nobody could notice, or which are there for those who read logs. */
const IDLE_CALLS = /^(this\.)?(#?env\.)?(log|assert)\(|\.log\(|^assert\(|^super\(/;

/** All of a module, in the order of its text. */
export function mutationsOf(code: string): Mutation[] {
  const found: Mutation[] = [];
  const program = parse(code, { ecmaVersion: 2022, sourceType: 'module' });
  visit(program, (node) => {
    const mutation = mutationAt(node, code);
    if (mutation !== null) found.push(mutation);
    // What an assertion checks never happens, and what is logged nobody judges.
    return !(node.type === 'ExpressionStatement' && IDLE_CALLS.test(code.slice(node.start, node.end)));
  });
  return found;
}

/** Whether it is made in a function, and not in what a module or class begins with. */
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
    // Texts are joined by a plus, too, and a minus there is a crash at once.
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

/** The global function that says whether the mutant of a number is on. */
export const SWITCH = '__isMutant';

/** The code with all of these in it, each behind the switch. They may lie within each other. */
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
