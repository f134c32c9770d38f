/** Turns the symbols of C, C++ and Rust into the names of the source, without those of libraries. */

const RUST_LEGACY = /^_ZN.*17h[0-9a-f]{16}E/;
const RUST_V0 = /^_R[A-Z]/;
const RUST_LIBRARY =
  'std core alloc __rustc panic_unwind panic_abort compiler_builtins std_detect unwind hashbrown gimli ' +
  'addr2line object memchr miniz_oxide adler adler2 rustc_demangle libc';
/** Messages of panics and debug information have the source paths of dependencies. */
const CARGO_SOURCE = /\/registry\/src\/[^/\0]+\/([\w-]+?)-\d+\.\d+\.\d+/g;
const RUST_ESCAPES: Readonly<Record<string, string>> = {
  LT: '<',
  GT: '>',
  LP: '(',
  RP: ')',
  RF: '&',
  BP: '*',
  SP: '@',
  C: ',',
};
/** In the namespaces of the C++ library, or a global `operator new` or `delete`, or a thunk. */
const CPP_LIBRARY = /^_Z(Z?N?[KVRO]*(S[tabsiod]|9__gnu_cxx|10__cxxabiv1)|n[wa]|d[la]|[TG])/;

/** The name of a symbol, or undefined for one that is not the program's own. */
export type Namer = (symbol: string) => string | undefined;

export function isRustProgram(symbols: readonly string[]): boolean {
  return symbols.some((symbol) => symbol.includes('3std2rt') && symbol.includes('lang_start'));
}

/** A compiler appends a suffix such as `.part.0` to its copies of a function. */
export function cName(symbol: string): string | undefined {
  const [base = ''] = symbol.split('.', 1);
  // Other names with an underscore are reserved for the C library and the compiler.
  if (!base.startsWith('_Z')) return /^(_[_A-Z]|_(start|init|fini|dl_\w+)$)/.test(base) ? undefined : base;
  return CPP_LIBRARY.test(base) ? undefined : cppName(base);
}

/** Templates, operators and lambdas stay mangled. */
function cppName(symbol: string): string {
  const [prefix, nested] = /^_ZL?(N[KVRO]*)?/.exec(symbol)!;
  const { parts, rest } = identifiers(symbol.slice(prefix.length), nested === undefined ? 1 : Infinity);
  const special = /^([CD])\dE/.exec(rest)?.[1];
  if (parts.length === 0 || (nested !== undefined && special === undefined && !rest.startsWith('E')))
    return symbol;
  if (nested !== undefined && special !== undefined)
    parts.push(`${special === 'D' ? '~' : ''}${parts.at(-1)}`);
  return parts.filter((part) => !part.startsWith('_GLOBAL__N')).join('::');
}

/** `strings` is the text in which the sources of dependencies are named. */
export function rustNamer(strings: string): Namer {
  const dependencies = [...strings.matchAll(CARGO_SOURCE)].map(([, name]) => name!.replaceAll('-', '_'));
  const foreign = new Set([...RUST_LIBRARY.split(' '), ...dependencies]);
  return (symbol) => {
    const name = RUST_LEGACY.test(symbol) ? legacyName(symbol) : RUST_V0.test(symbol) ? v0Name(symbol) : '';
    // The method of a trait names two crates, and is the program's own if either is.
    const crates = name.match(name.startsWith('<') ? /(?<![\w:}])\w+(?=::)/g : /^\w+(?=::)/g) ?? [];
    return crates.some((crate) => !foreign.has(crate) && !/^[A-Z]/.test(crate)) ? name : undefined;
  };
}

function legacyName(symbol: string): string {
  const unescaped = (all: string, code: string): string =>
    /^u[0-7][0-9a-f]$/.test(code)
      ? String.fromCharCode(Number.parseInt(code.slice(1), 16))
      : (RUST_ESCAPES[code] ?? all);
  return identifiers(symbol.slice('_ZN'.length), Infinity)
    .parts.slice(0, -1)
    .map((part) =>
      part
        .replace(/^_\$/, '$')
        .replaceAll('..', '::')
        .replace(/\$(\w+)\$/g, unescaped),
    )
    .join('::');
}

/**
 * Joins the identifiers of a symbol. That is the exact path of a plain function or method. Those of a trait
 * and of type arguments appear in it too, in their order.
 */
function v0Name(symbol: string): string {
  const parts: string[] = [];
  const token = /[sBL][0-9a-zA-Z]*_|K[a-z]n?[0-9a-f]*_|N[a-zA-Z]|(0|[1-9]\d*)_?|[A-Za-z]/y;
  for (let match = token.exec(symbol.slice(2)); match !== null; match = token.exec(symbol.slice(2))) {
    if (match[1] === undefined) continue;
    const start = 2 + token.lastIndex;
    token.lastIndex += Number(match[1]);
    parts.push(symbol.slice(start, 2 + token.lastIndex) || '{{closure}}');
  }
  return parts.join('::');
}

/** The identifiers at the start of `text`, each of which follows its length. */
function identifiers(text: string, countMax: number): { readonly parts: string[]; readonly rest: string } {
  const parts: string[] = [];
  let rest = text;
  while (parts.length < countMax) {
    const [prefix, length] = /^L?([1-9]\d*)/.exec(rest) ?? [];
    if (prefix === undefined) break;
    const end = prefix.length + Number(length);
    parts.push(rest.slice(prefix.length, end));
    rest = rest.slice(end).replace(/^B5cxx11/, '');
  }
  return { parts, rest };
}
