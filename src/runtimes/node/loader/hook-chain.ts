/** The `resolve` and `load` hooks of `module.registerHooks` or `module.register`, chained as Node does. */
type Context = Readonly<Record<string, unknown>>;
type Next = (subject: string, context?: Context) => unknown;
type Hook = (subject: string, context: Context, next: Next) => unknown;

export type Hooks = Partial<Record<'resolve' | 'load', Hook>>;

export interface HookResult {
  readonly url?: string;
  readonly format?: string | null;
  readonly source?: string | ArrayBuffer | Uint8Array | null;
  readonly shortCircuit?: boolean;
}

export class HookChain {
  /** The latest runs first. */
  readonly #hooks: Hooks[] = [];
  readonly #isAsync: boolean;

  constructor(isAsync: boolean) {
    this.#isAsync = isAsync;
  }

  get isEmpty(): boolean {
    return this.#hooks.length === 0;
  }

  /** Returns a function that removes them. */
  add({ resolve, load }: Hooks): () => void {
    const hooks = { ...(resolve && { resolve }), ...(load && { load }) };
    this.#hooks.unshift(hooks);
    return () => this.#hooks.includes(hooks) && this.#hooks.splice(this.#hooks.indexOf(hooks), 1);
  }

  /** `last` is Node's own step. The result is a promise if the chain is asynchronous. */
  run(name: keyof Hooks, subject: string, context: Context, last: Next): HookResult | Promise<HookResult> {
    const hooks = this.#hooks.flatMap((each) => each[name] ?? []);
    const merged = { ...context };
    let isComplete = false;
    const checked = (result: unknown): HookResult => {
      isComplete ||= Object(result).shortCircuit === true;
      if (isComplete) return result as HookResult;
      const message = `The "${name}" hook did not call the next hook in its chain and did not short-circuit`;
      const code = this.#isAsync ? 'ERR_LOADER_CHAIN_INCOMPLETE' : 'ERR_INVALID_RETURN_PROPERTY_VALUE';
      throw Object.assign(new Error(message), { code });
    };
    const step = (at: number, given: string, changes?: Context) => {
      Object.assign(merged, changes);
      isComplete ||= at === hooks.length;
      return at === hooks.length ? last(given, merged) : hooks[at]!(given, merged, next(at + 1));
    };
    const next = (at: number): Next =>
      this.#isAsync
        ? async (given, changes) => checked(await step(at, given, changes))
        : (given, changes) => checked(step(at, given, changes));
    return next(0)(subject) as HookResult;
  }
}
