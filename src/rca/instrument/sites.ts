/** Selects the sites to instrument, and the wrapper that makes each report to `Probes`. */
import type { AnyNode, CallExpression, Function as Fn } from 'acorn';
import type { SiteKind } from '../blame/experiment.ts';

/** What instrumented modules call; see `probes.ts`. */
export const HOOK = '__probes';

/** A span of code with its prefix and suffix, in which `$` stands for the number of the site. */
export interface Wrapping {
  readonly kind: SiteKind;
  readonly around: { readonly start: number; readonly end: number };
  /** The text shown in reports. */
  readonly shown: AnyNode;
  readonly before: string;
  readonly after: string;
}

/** Methods that map an array to an array, so that skipping one leaves an array. */
export const LIST_METHODS: readonly string[] = ['filter', 'slice', 'map', 'sort', 'toSorted'];

const ASSERTION = /^(always|alwaysOrUnreachable|sometimes|reachable|unreachable|assert)$/;

/** An assertion is not instrumented, because a patch in it would only hide a failure. */
export function isAssertion(node: AnyNode): boolean {
  const call = node.type === 'ExpressionStatement' ? node.expression : node;
  return call.type === 'CallExpression' && namesIn(call.callee).some((name) => ASSERTION.test(name));
}

/** The identifiers of `a`, `a.b.c`, or `(0, a.b)`, which is what an import compiles to in CommonJS. */
function namesIn(callee: AnyNode): string[] {
  if (callee.type === 'Identifier') return [callee.name];
  if (callee.type === 'SequenceExpression') return namesIn(callee.expressions.at(-1)!);
  if (callee.type !== 'MemberExpression' || callee.computed) return [];
  const owner = namesIn(callee.object).filter((name) => name === 'assert');
  return [...owner, ...namesIn(callee.property)];
}

/** The sites among the children of this node, outer ones first. `fn` is the enclosing function. */
export function wrappingsAt(node: AnyNode, fn: Fn): Wrapping[] {
  switch (node.type) {
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return node.body.type === 'BlockStatement' ? [] : [result(node.body, node)];
    case 'ReturnStatement':
      return node.argument ? [result(node.argument, fn)] : [];
    case 'ExpressionStatement':
      if (node.directive !== undefined) return [];
      return [wrapping('step', node.expression, [`${HOOK}.skips($)||(`, ')'])];
    case 'IfStatement':
    case 'ConditionalExpression':
      return tests(node.test);
    case 'LogicalExpression':
      if (node.operator !== '??') return [...tests(node.left), ...tests(node.right)];
      return [wrapping('part', node.left, [`(${HOOK}.skips($)?null:(`, '))'])];
    case 'WhileStatement':
    case 'DoWhileStatement':
    case 'ForStatement':
      return node.test ? [wrapping('loop', node.test, [`${HOOK}.test($,(`, '))'])] : [];
    case 'CallExpression':
      return ofCall(node);
    default:
      return [...boundsOf(node), ...partsOf(node)];
  }
}

function wrapping(kind: SiteKind, node: AnyNode, [before, after]: readonly [string, string]): Wrapping {
  return { kind, around: node, shown: node, before: ` ${before}`, after };
}

function result(value: AnyNode, fn: Fn): Wrapping {
  return wrapping('result', value, [`${HOOK}.result($,(`, `),${firstArgumentOf(fn)})`]);
}

function firstArgumentOf({ type, params: [first] }: Fn): string {
  if (type !== 'ArrowFunctionExpression') return 'arguments[0]';
  return first?.type === 'Identifier' ? first.name : 'void 0';
}

/** A compound condition is split: `a`, `b` and `c` are the conditions of `a && !(b || c)`. */
function tests(test: AnyNode): Wrapping[] {
  if (test.type === 'UnaryExpression' && test.operator === '!') return tests(test.argument);
  if (test.type === 'LogicalExpression' && test.operator !== '??') return [];
  return [wrapping('test', test, [`${HOOK}.test($,(`, '))'])];
}

function ofCall(call: CallExpression): Wrapping[] {
  const { callee } = call;
  if (callee.type !== 'MemberExpression' || callee.property.type !== 'Identifier') return [];
  if (callee.computed || callee.object.type === 'Super' || isOptional(call)) return [];
  const { name } = callee.property;
  if (name === 'now') return [wrapping('clock', call, [`${HOOK}.clock($,`, ')'])];
  if (!LIST_METHODS.includes(name)) return [];
  return [{ ...wrapping('part', callee.object, [`${HOOK}.list($,(`, '))']), shown: callee.property }];
}

/** Parentheses within `a?.b.c()` would end the optional chain. */
function isOptional(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || isOptional(node.object);
  return node.type === 'CallExpression' && (node.optional || isOptional(node.callee));
}

/** The way to move the right side of each inequality so that equal values give the other result. */
const DIRECTIONS: Readonly<Record<string, number>> = { '<': 1, '>=': 1, '<=': -1, '>': -1 };

function boundsOf(node: AnyNode): Wrapping[] {
  if (node.type !== 'BinaryExpression' || !Object.hasOwn(DIRECTIONS, node.operator)) return [];
  return [
    {
      ...wrapping('bound', node.right, [`${HOOK}.bound($,(`, `),${DIRECTIONS[node.operator]})`]),
      shown: node,
    },
  ];
}

/** The terms of a sum, and the fields that a spread copy overrides. */
function partsOf(node: AnyNode): Wrapping[] {
  if (node.type === 'BinaryExpression' && (node.operator === '+' || node.operator === '-'))
    return [wrapping('part', node.right, [`(${HOOK}.skips($)?0:(`, '))'])];
  if (node.type !== 'ObjectExpression' || node.properties[0]?.type !== 'SpreadElement') return [];
  return node.properties
    .filter((each) => each.type === 'Property' && each.kind === 'init' && !each.method)
    .map((each) => wrapping('part', each, [`...(${HOOK}.skips($)?null:{`, '})']));
}
