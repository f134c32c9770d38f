/**
 * Applies a program's loader hooks to its `ModuleFiles`. Evaluation is synchronous here, so asynchronous
 * hooks run before it, over the whole graph of imports, and their results are kept.
 */
import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import { HookChain, type HookResult, type Hooks } from './hook-chain.ts';
import { idOfUrl, urlOf } from './module-id.ts';
import { type ImportKind, isOwnEntryPoint } from './sources.ts';

/** What happens without hooks. */
export interface Unhooked {
  resolve(specifier: string, parent: string, kind: ImportKind): string;
  text(file: string): string;
  isEsModule(file: string): boolean;
  unsupported(api: string): never;
}

export class ModuleHooks {
  readonly #unhooked: Unhooked;
  readonly #sync = new HookChain(false);
  readonly #async = new HookChain(true);
  /** As in Node, a hook does not apply to the imports and files that were linked before it was there. */
  readonly #imports = new Map<string, string>();
  readonly #texts = new Map<string, string | undefined>();
  /** How each file was reached, and the format that a `resolve` hook gave it. */
  readonly #hints = new Map<string, { readonly kind: ImportKind; readonly format: unknown }>();
  #registered: Promise<unknown> | undefined;

  constructor(unhooked: Unhooked) {
    this.#unhooked = unhooked;
  }

  get isAsync(): boolean {
    return this.#registered !== undefined;
  }

  get isEmpty(): boolean {
    return this.#sync.isEmpty && !this.isAsync;
  }

  addSync(hooks: Hooks): () => void {
    if (this.isAsync) this.#unhooked.unsupported('module.registerHooks together with module.register');
    return this.#sync.add(hooks);
  }

  addAsync(hooks: Promise<Hooks>): void {
    if (!this.#sync.isEmpty) this.#unhooked.unsupported('module.register together with module.registerHooks');
    this.#registered = Promise.all([hooks, this.#registered]).then(([each]) => this.#async.add(each));
  }

  resolve(specifier: string, parent: string, kind: ImportKind): string {
    const key = kind === 'import' ? `${parent}\0${specifier}` : '';
    const id =
      this.#imports.get(key) ??
      (this.#sync.isEmpty || isOwnEntryPoint(specifier)
        ? this.#unhooked.resolve(specifier, parent, kind)
        : this.#idOf(this.#runResolve(this.#sync, specifier, parent, kind) as HookResult, kind));
    if (kind === 'import') this.#imports.set(key, id);
    return id;
  }

  async resolveAsync(specifier: string, parent: string): Promise<string> {
    const key = `${parent}\0${specifier}`;
    await this.#registered;
    if (!this.#imports.has(key) && !isOwnEntryPoint(specifier))
      this.#imports.set(
        key,
        this.#idOf(await this.#runResolve(this.#async, specifier, parent, 'import'), 'import'),
      );
    return this.resolve(specifier, parent, 'import');
  }

  /** The text that hooks have put in place of the file's, if any. */
  textOf(file: string): string | undefined {
    if (!this.#texts.has(file))
      this.#texts.set(
        file,
        this.#sync.isEmpty
          ? undefined
          : this.#replacement(file, this.#runLoad(this.#sync, file) as HookResult),
      );
    return this.#texts.get(file);
  }

  async loadAsync(file: string): Promise<void> {
    await this.#registered;
    if (!this.#texts.has(file))
      this.#texts.set(file, this.#replacement(file, await this.#runLoad(this.#async, file)));
  }

  #runResolve(chain: HookChain, specifier: string, parent: string, kind: ImportKind) {
    const context = { ...contextOf(kind), parentURL: urlOf(parent) };
    return chain.run('resolve', specifier, context, (given, { parentURL, conditions } = {}) => {
      if (`${conditions}` !== `${context.conditions}`)
        this.#unhooked.unsupported('a hook that changes conditions');
      const name = kind === 'require' && given.startsWith('file:') ? fileURLToPath(given) : given;
      const id = this.#unhooked.resolve(name, fileURLToPath(String(parentURL ?? context.parentURL)), kind);
      return { url: urlOf(id) };
    });
  }

  #idOf({ url = '', format }: HookResult, kind: ImportKind): string {
    if (isBuiltin(url) && url.startsWith('node:')) return url;
    if (!url.startsWith('file:')) this.#unhooked.unsupported(`a hook that resolves to ${url}`);
    const id = idOfUrl(url);
    this.#hints.set(id, { kind, format });
    return id;
  }

  #runLoad(chain: HookChain, file: string) {
    const { kind = 'import', format: hint } = this.#hints.get(file) ?? {};
    return chain.run('load', urlOf(file), { ...contextOf(kind), format: hint }, (url, context) => {
      const wanted = fileURLToPath(url);
      const format = context?.format ?? this.#formatOf(wanted);
      if (format === 'commonjs' && chain === this.#async) return { format, source: null };
      const text = this.#unhooked.text(wanted);
      return { format, source: kind === 'import' ? Buffer.from(text) : text };
    });
  }

  #formatOf(file: string): string {
    if (file.endsWith('.json')) return 'json';
    const isScript = /\.[cm]?[jt]sx?$/.test(file);
    return isScript && this.#unhooked.isEsModule(file) ? 'module' : 'commonjs';
  }

  #replacement(file: string, { format, source }: HookResult): string | undefined {
    if (source == null) return undefined;
    const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
    const isJson = file.endsWith('.json');
    if (format === 'json') return isJson ? text : `module.exports = JSON.parse(${JSON.stringify(text)});`;
    if (format != null && (isJson || !/^(module|commonjs)/.test(format)))
      this.#unhooked.unsupported(`a hook that loads ${file} as "${format}"`);
    return text;
  }
}

function contextOf(kind: ImportKind): { conditions: string[]; importAttributes: object } {
  return { conditions: ['node', kind, 'module-sync', 'node-addons'], importAttributes: {} };
}
