/** JSON Merge Patch (RFC 7386) and JSON Patch (RFC 6902). */
import { isFields, isSame } from '../api/objects.ts';

/** Null removes a field; omitted fields are unchanged. */
export function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (!isFields(patch)) return patch;
  const result: Record<string, unknown> = isFields(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else result[name] = applyMergePatch(result[name], value);
  }
  return result;
}

interface Operation {
  readonly op: string;
  readonly path: string;
  readonly from?: string;
  readonly value?: unknown;
}

type Edit = { readonly op: 'add' | 'replace' | 'remove'; readonly path: string; readonly value?: unknown };

/** Applies a JSON Patch. Throws a descriptive error if an operation does not apply. */
export function applyJsonPatch(target: unknown, operations: readonly Operation[]): unknown {
  return operations.reduce(applied, target);
}

function applied(target: unknown, { op, path, from, value }: Operation): unknown {
  const edit = (root: unknown, change: Edit): unknown => edited(root, stepsOf(change.path), change);
  if (op === 'remove') return edit(target, { op, path });
  if (op === 'copy' || op === 'move') {
    const source = valueAt(target, from);
    const rest = op === 'move' ? edit(target, { op: 'remove', path: from! }) : target;
    return edit(rest, { op: 'add', path, value: source });
  }
  if (op !== 'add' && op !== 'replace' && op !== 'test')
    throw new Error(`unknown operation ${JSON.stringify(op)}`);
  if (value === undefined) throw new Error(`${op} needs a value`);
  if (op !== 'test') return edit(target, { op, path, value });
  const actual = valueAt(target, path);
  if (isSame(actual, value)) return target;
  throw new Error(`${path} is ${JSON.stringify(actual)}, not ${JSON.stringify(value)}`);
}

function stepsOf(pointer: unknown): string[] {
  if (typeof pointer !== 'string' || !/^(\/|$)/.test(pointer))
    throw new Error(`${JSON.stringify(pointer)} is not a JSON Pointer`);
  return pointer
    .split('/')
    .slice(1)
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
}

function childOf(parent: unknown, step: string, path: string): unknown {
  const isContainer = Array.isArray(parent) ? step !== 'length' : isFields(parent);
  if (!isContainer || !Object.hasOwn(parent as object, step)) throw new Error(`there is nothing at ${path}`);
  return (parent as Record<string, unknown>)[step];
}

function valueAt(target: unknown, pointer: string | undefined): unknown {
  return stepsOf(pointer).reduce((parent, step) => childOf(parent, step, pointer!), target);
}

function edited(target: unknown, [step, ...rest]: readonly string[], edit: Edit): unknown {
  if (step === undefined) return edit.value;
  const op = rest.length === 0 ? edit.op : 'replace';
  if (op === 'add' && isFields(target)) return { ...target, [step]: edit.value };
  if (op === 'add' && Array.isArray(target) && (step === '-' || step === String(target.length)))
    return [...target, edit.value];
  const value = edited(childOf(target, step, edit.path), rest, edit);
  if (Array.isArray(target))
    return op === 'remove'
      ? target.toSpliced(Number(step), 1)
      : target.toSpliced(Number(step), op === 'add' ? 0 : 1, value);
  const { [step]: _, ...others } = target as Record<string, unknown>;
  return op === 'remove' ? others : { ...(target as object), [step]: value };
}
