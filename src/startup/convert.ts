/**
 * Derives the conversion of a module from its syntax. The build runs this code; a command normally does not.
 */
import {
  type AnyNode,
  type Declaration,
  type ExportDefaultDeclaration,
  type ExportNamedDeclaration,
  type Identifier,
  type ImportDeclaration,
  type Literal,
  type Pattern,
  parse,
} from 'acorn';
import { type Conversion, type Edit, VARIABLES } from './conversion.ts';

/** Throws a `SyntaxError` for a module that would behave differently as a script. */
export function convert(source: string): Conversion {
  const program = parse(source, { ecmaVersion: 'latest', sourceType: 'module' });
  const converter = new Converter(program.body.flatMap(mutableNames));
  for (const statement of program.body) converter.addStatement(statement);
  // The walk is slow. In `import()` and `import.meta`, only a comment can precede the punctuation.
  if (/\bimport\s*[.(/]/.test(source)) converter.addExpressions(program);
  return converter.result();
}

class Converter {
  readonly #imports: string[] = [];
  readonly #edits: Edit[] = [];
  readonly #exports: Conversion['exports'][number][] = [];
  readonly #stars: number[] = [];
  readonly #mutableNames: readonly string[];
  #declarations = '';

  constructor(mutableNames: readonly string[]) {
    this.#mutableNames = mutableNames;
  }

  result(): Conversion {
    for (const [name, local = name] of this.#exports)
      if (this.#mutableNames.includes(local)) throw new SyntaxError(`the export ${name} must be a constant`);
    return {
      imports: this.#imports,
      declarations: this.#declarations,
      edits: this.#edits.sort(([a], [b]) => a - b),
      exports: this.#exports.sort(([a], [b]) => (a < b ? -1 : 1)),
      stars: this.#stars,
    };
  }

  addStatement(node: AnyNode): void {
    if (node.type === 'ImportDeclaration') this.#addImport(node);
    else if (node.type === 'ExportNamedDeclaration') this.#addNamedExport(node);
    else if (node.type === 'ExportDefaultDeclaration') this.#addDefaultExport(node);
    else if (node.type === 'ExportAllDeclaration') {
      const dependency = this.#dependency(node.source);
      if (node.exported) this.#exports.push([nameOf(node.exported), dependency]);
      else this.#stars.push(this.#imports.length - 1);
      this.#remove(node);
    }
  }

  /** Replaces each `import()` and `import.meta` at or below the node. */
  addExpressions(node: AnyNode): void {
    if (node.type === 'ImportExpression')
      this.#edits.push([node.start, node.start + 'import'.length, VARIABLES.import]);
    if (node.type === 'MetaProperty' && node.meta.name === 'import')
      this.#edits.push([node.start, node.end, VARIABLES.meta]);
    for (const child of Object.values(node).flat())
      if (typeof child?.type === 'string') this.addExpressions(child);
  }

  #addImport(node: ImportDeclaration): void {
    const dependency = this.#dependency(node.source);
    const fields: string[] = [];
    for (const specifier of node.specifiers) {
      const local = specifier.local.name;
      if (specifier.type === 'ImportNamespaceSpecifier')
        this.#declarations += `const ${local}=${dependency};`;
      else {
        const imported = specifier.type === 'ImportSpecifier' ? nameOf(specifier.imported) : 'default';
        fields.push(imported === local ? local : `${imported}:${local}`);
      }
    }
    if (fields.length > 0) this.#declarations += `const{${fields}}=${dependency};`;
    this.#remove(node);
  }

  #addNamedExport(node: ExportNamedDeclaration): void {
    if (node.declaration) {
      for (const name of declaredNames(node.declaration)) this.#exports.push([name]);
      this.#edits.push([node.start, node.declaration.start]);
      return;
    }
    const prefix = node.source ? `${this.#dependency(node.source)}.` : '';
    for (const { exported, local } of node.specifiers)
      this.#exports.push([nameOf(exported), prefix + nameOf(local)]);
    this.#remove(node);
  }

  #addDefaultExport({ start, declaration }: ExportDefaultDeclaration): void {
    const isDeclaration =
      declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration';
    const name = isDeclaration ? declaration.id?.name : undefined;
    if (isDeclaration && name === undefined)
      throw new SyntaxError('a default function or class needs a name');
    const end = start + 'export default'.length;
    this.#edits.push([start, end, name === undefined ? `const ${VARIABLES.default}=` : '']);
    this.#exports.push(['default', name ?? VARIABLES.default]);
  }

  /** Returns the variable that holds the exports of the module. */
  #dependency(specifier: Literal): string {
    return VARIABLES.dependency + (this.#imports.push(String(specifier.value)) - 1);
  }

  /** The semicolon keeps the statements around the removed one apart. */
  #remove({ start, end }: AnyNode): void {
    this.#edits.push([start, end, ';']);
  }
}

function nameOf(node: Identifier | Literal): string {
  if (node.type === 'Literal') throw new SyntaxError(`the exported name ${node.raw} is not an identifier`);
  return node.name;
}

function declaredNames(declaration: Declaration): string[] {
  if (declaration.type !== 'VariableDeclaration') return [declaration.id.name];
  return declaration.declarations.flatMap(({ id }) => boundNames(id));
}

/** `var` does not count, because only the bundler writes it, for the constants of libraries. */
function mutableNames(statement: AnyNode): string[] {
  const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
  return declaration?.type === 'VariableDeclaration' && declaration.kind === 'let'
    ? declaredNames(declaration)
    : [];
}

function boundNames(pattern: Pattern | null): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((each) => boundNames(each.type === 'Property' ? each.value : each));
    case 'ArrayPattern':
      return pattern.elements.flatMap(boundNames);
    case 'RestElement':
      return boundNames(pattern.argument);
    case 'AssignmentPattern':
      return boundNames(pattern.left);
    default:
      return [];
  }
}
