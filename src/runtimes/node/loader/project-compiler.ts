/**
 * esbuild ignores `emitDecoratorMetadata`, and gives imports the semantics of ES modules, which ts-node does
 * not. The project's own compiler handles the files for which that matters.
 */
import { createRequire } from 'node:module';
import { BadInputError } from '../../../core/errors.ts';
import { readTsconfig } from './tsconfig.ts';

interface TypeScript {
  convertCompilerOptionsFromJson(json: object, directory: string): { options: object };
  transpileModule?(source: string, options: object): { outputText: string };
}

interface Swc {
  transformSync(source: string, options: object): { code: string };
}

const DECORATOR = /(?:^|[{(,;)]|\bexport)[ \t]*@(?!link\b)[\w$]/m;
const TS_NODE_DEFAULTS: Readonly<Record<string, unknown>> = { esModuleInterop: true };
/** The options that change what a file compiles to. */
const KEPT = [
  'useDefineForClassFields',
  'strict',
  'strictNullChecks',
  'esModuleInterop',
  'experimentalDecorators',
  'emitDecoratorMetadata',
  'jsx',
  'jsxFactory',
  'jsxImportSource',
];

/** JavaScript with an inline source map. Undefined if esbuild does the same. */
export function withProjectCompiler(
  source: string,
  file: string,
  tsconfig: string | undefined,
  asCommonJs: boolean,
  overrides: object | undefined,
): string | undefined {
  const isDecorated = DECORATOR.test(source);
  if (!isDecorated && !asCommonJs) return undefined;
  const compilerOptions = optionsOf(tsconfig, asCommonJs, overrides);
  const hasMetadata =
    isDecorated &&
    compilerOptions.emitDecoratorMetadata === true &&
    compilerOptions.experimentalDecorators === true;
  if (!hasMetadata && !asCommonJs) return undefined;
  const hasClassFields =
    compilerOptions.useDefineForClassFields ??
    /^es(next|202[2-9]|20[3-9]\d)$/i.test(`${compilerOptions.target}`);

  const typescript = installed<TypeScript>('typescript', file);
  if (typescript?.transpileModule !== undefined) {
    const json = {
      ...Object.fromEntries(KEPT.map((name) => [name, compilerOptions[name]])),
      useDefineForClassFields: hasClassFields,
      inlineSourceMap: true,
      module: asCommonJs ? (/^node.*/i.exec(`${compilerOptions.module}`)?.[0] ?? 'commonjs') : 'esnext',
      target: 'es2022',
    };
    const { options } = typescript.convertCompilerOptionsFromJson(json, '.');
    return typescript.transpileModule(source, { fileName: file, compilerOptions: options }).outputText;
  }

  if (!hasMetadata) return undefined;
  const swc = installed<Swc>('@swc/core', file);
  if (swc === undefined)
    throw new BadInputError(
      'not-simulated',
      `emitDecoratorMetadata in ${tsconfig} needs typescript 6 or earlier, or @swc/core, to compile ${file}; ` +
        'install one, or run the compiled JavaScript',
    );
  return swc.transformSync(source, {
    filename: file,
    swcrc: false,
    sourceMaps: 'inline',
    jsc: {
      target: 'es2022',
      parser: { syntax: 'typescript', decorators: true },
      transform: { legacyDecorator: true, decoratorMetadata: true, useDefineForClassFields: hasClassFields },
    },
  }).code;
}

function optionsOf(
  tsconfig: string | undefined,
  isTsNode: boolean,
  overrides: object | undefined,
): Readonly<Record<string, unknown>> {
  if (tsconfig === undefined) return { ...TS_NODE_DEFAULTS, ...overrides };
  const { compilerOptions, tsNode } = readTsconfig(tsconfig);
  return { ...compilerOptions, ...overrides, ...(isTsNode && tsNode.compilerOptions) };
}

function installed<T>(name: string, from: string): T | undefined {
  try {
    return createRequire(from)(name) as T;
  } catch {
    return undefined;
  }
}
