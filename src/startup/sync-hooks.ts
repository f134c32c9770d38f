/** Chooses between Node's two ways to register the hooks of its module loader. */
import Module, { type LoadFnOutput, type LoadHookContext } from 'node:module';

/** The first version of Node that deprecates `module.register`. */
const SYNC_HOOKS_FROM = 26;

type SyncLoad = (url: string, context?: LoadHookContext) => LoadFnOutput;

interface SyncHooks {
  registerHooks(hooks: {
    load(url: string, context: LoadHookContext, nextLoad: SyncLoad): LoadFnOutput;
  }): void;
}

/** Undefined where hooks are registered with `module.register`. */
export const SYNC_HOOKS: SyncHooks | undefined =
  Number.parseInt(process.versions.node, 10) < SYNC_HOOKS_FROM ? undefined : (Module as unknown as SyncHooks);
