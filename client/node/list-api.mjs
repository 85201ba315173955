// Prints the public API of the Node.js package in a folder, one fact in each line: list-api.mjs FOLDER
// An addition leaves all lines as they are. A new required parameter or option changes the line `requires`.
import { resolve } from 'node:path';
import ts from 'typescript';

const folder = resolve(process.argv[2]);
const config = ts.parseJsonConfigFileContent(ts.readConfigFile(`${folder}/tsconfig.json`, ts.sys.readFile).config, ts.sys, folder);
const program = ts.createProgram(config.fileNames, config.options);
const checker = program.getTypeChecker();

/** @type {Set<string>} */
const lines = new Set();
/** The names in the API of each declared property. @type {Map<ts.Declaration | undefined, string[]>} */
const properties = new Map();

/** @param {ts.Node | undefined} node */
const isOwn = (node) => node?.getSourceFile().fileName.startsWith(`${folder}/src/`) ?? false;
/** @param {ts.Node} node */
const text = (node) => node.getText().replace(/\/\*.*?\*\//gs, '').replace(/\s+/g, ' ');
/** @param {ts.Symbol} symbol */
const isOptional = (symbol) => (symbol.flags & ts.SymbolFlags.Optional) !== 0;

/**
 * Prefers the written type, because the compiler orders the parts of a union by their first use.
 * @param {ts.Declaration | undefined} declaration @param {ts.Type} type
 */
function showType(declaration, type) {
  const written = /** @type {{ type?: ts.TypeNode } | undefined} */ (declaration)?.type;
  return written ? text(written) : checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);
}

/** @param {string} name @param {ts.Signature} signature */
function listSignature(name, signature) {
  const required = [];
  for (const [index, parameter] of signature.parameters.entries()) {
    const declaration = /** @type {ts.ParameterDeclaration} */ (parameter.valueDeclaration);
    const type = checker.getTypeOfSymbol(parameter);
    const initial = declaration.initializer ? ` = ${text(declaration.initializer)}` : '';
    lines.add(`${name} parameter ${index + 1} ${parameter.name}: ${showType(declaration, type)}${initial}`);
    if (!checker.isOptionalParameter(declaration) && !declaration.dotDotDotToken) required.push(parameter.name);
    const options = checker.getNonNullableType(type).getProperties().filter((one) => isOwn(one.valueDeclaration) && !isOptional(one));
    required.push(...options.map((one) => `${parameter.name}.${one.name}`).sort());
  }
  lines.add(`${name} requires (${required.join(', ')})`);
  lines.add(`${name} returns ${showType(signature.declaration, signature.getReturnType())}`);
}

/** @param {string} owner @param {ts.Type} type */
function listMembers(owner, type) {
  for (const member of type.getProperties()) {
    const declaration = member.declarations?.[0];
    if (!declaration || !isOwn(declaration) || member.name.startsWith('#')) continue;
    const modifiers = ts.getCombinedModifierFlags(declaration);
    if (modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier) continue;
    const name = `${owner}.${checker.symbolToString(member)}`;
    const memberType = checker.getTypeOfSymbol(member);
    if (member.flags & ts.SymbolFlags.Method) {
      memberType.getCallSignatures().forEach((signature) => listSignature(name, signature));
    } else {
      const access = modifiers & ts.ModifierFlags.Readonly ? 'readonly ' : '';
      lines.add(`${name}${isOptional(member) ? '?' : ''}: ${access}${showType(declaration, memberType)}`);
      properties.set(declaration, [...properties.get(declaration) ?? [], name]);
    }
  }
}

/** @param {ts.Symbol} exported */
function listExport(exported) {
  const { name } = exported;
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const declaration = symbol.declarations?.[0];
  if (symbol.flags & ts.SymbolFlags.Value && !exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration)) {
    const value = checker.getTypeOfSymbol(symbol);
    lines.add(`${name} is a value`);
    value.getConstructSignatures().forEach((signature) => listSignature(`${name}.constructor`, signature));
    value.getCallSignatures().forEach((signature) => listSignature(name, signature));
    listMembers(`${name}.static`, value);
  }
  if (symbol.flags & ts.SymbolFlags.Type) {
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    lines.add(`${name} is a type`);
    if (declaration && ts.isTypeAliasDeclaration(declaration) && !ts.isTypeLiteralNode(declaration.type)) {
      lines.add(`${name} = ${text(declaration.type)}`);
    }
    for (const base of type.getBaseTypes() ?? []) {
      if (base.symbol?.valueDeclaration && !isOwn(base.symbol.valueDeclaration)) lines.add(`${name} extends ${base.symbol.name}`);
    }
    if (!type.isUnion()) listMembers(name, type);
  }
}

/** Leaves out the values of local variables. @param {ts.Symbol | undefined} option @param {ts.Node} value */
function listDefault(option, value) {
  if (/^[a-z][\w.]*$/.test(text(value)) && !['true', 'false'].includes(text(value))) return;
  for (const name of properties.get(option?.valueDeclaration) ?? []) {
    if (name.includes('Options.')) lines.add(`${name} defaults to ${text(value)}`);
  }
}

/** Finds the forms `options.name ?? ... ?? value` and `{ name = value } = options`. @param {ts.Node} node */
function findDefaults(node) {
  /** @type {(one: ts.Node) => one is ts.BinaryExpression} */
  const isFallback = (one) => ts.isBinaryExpression(one) && one.operatorToken.kind === ts.SyntaxKind.QuestionQuestionToken;
  if (isFallback(node) && !isFallback(node.parent)) {
    let first = node.left;
    while (isFallback(first)) first = first.left;
    listDefault(checker.getSymbolAtLocation(first), node.right);
  } else if (ts.isBindingElement(node) && node.initializer) {
    listDefault(checker.getTypeAtLocation(node.parent).getProperty(text(node.propertyName ?? node.name)), node.initializer);
  }
  ts.forEachChild(node, findDefaults);
}

for (const file of config.fileNames) {
  const entry = /** @type {ts.SourceFile} */ (program.getSourceFile(file));
  checker.getExportsOfModule(/** @type {ts.Symbol} */ (checker.getSymbolAtLocation(entry))).forEach(listExport);
}
program.getSourceFiles().filter(isOwn).forEach(findDefaults);
console.log([...lines].sort().join('\n'));
