/**
 * The functions on targets that releases exported. Their callers pass a definition that the catalog has not
 * loaded, so these infer its kind from its fields. faultline itself reads `kind`.
 */
import { assert } from '../core/errors.ts';
import type { NodeId } from '../core/node.ts';
import type { Settings } from '../core/setting.ts';
import { type LoadedTarget, withKind } from './kinds.ts';
import type { MaelstromTarget } from './maelstrom-target.ts';
import type {
  AnyTarget,
  Installation,
  LoadedComposeTarget,
  NodeLayout,
  ServerTarget,
} from './server-target.ts';
import * as loaded from './server-target.ts';
import type { Target } from './target.ts';

export function isServerTarget(target: AnyTarget): target is ServerTarget {
  return 'command' in target;
}

export function isMaelstromTarget(target: AnyTarget): target is MaelstromTarget {
  return 'maelstrom' in target;
}

export function isComposeTarget(target: AnyTarget): target is LoadedComposeTarget {
  return 'stack' in target && 'layout' in target;
}

function withInferredKind(target: AnyTarget): LoadedTarget {
  if (isMaelstromTarget(target)) return withKind('maelstrom', target);
  if (isComposeTarget(target)) return withKind('compose', target);
  return isServerTarget(target) ? withKind('server', target) : withKind('env', target);
}

export function layoutOf(target: AnyTarget, count: number, settings?: Settings): readonly NodeLayout[] {
  return loaded.layoutOf(withInferredKind(target), count, settings);
}

export function clientNodesOf(target: AnyTarget, count: number): NodeId[] {
  return loaded.clientNodesOf(withInferredKind(target), count);
}

export function installationOf(target: AnyTarget): Installation {
  return loaded.installationOf(withInferredKind(target));
}

export function serverTarget(target: AnyTarget): ServerTarget {
  assert(isServerTarget(target), `${target.name} is a program on Env, not an external server`);
  return target;
}

export function programTarget(target: AnyTarget): Target {
  assert(!isServerTarget(target), `${target.name} is an external server, not a program on Env`);
  return target;
}
