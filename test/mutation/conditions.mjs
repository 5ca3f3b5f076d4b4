/** Finds the conditions of a TypeScript source, and wraps each condition into a switch that can force its value. */
import ts from 'typescript';

const { SyntaxKind: Kind } = ts;
const logicalOperators = [Kind.AmpersandAmpersandToken, Kind.BarBarToken];
const comparisons = [
  Kind.EqualsEqualsEqualsToken,
  Kind.ExclamationEqualsEqualsToken,
  Kind.LessThanToken,
  Kind.LessThanEqualsToken,
  Kind.GreaterThanToken,
  Kind.GreaterThanEqualsToken,
];
const methodsWithPredicate = ['filter', 'find', 'some', 'every'];

/** @param {ts.Node} node @param {ts.SyntaxKind[]} operators */
const hasOperator = (node, operators) => ts.isBinaryExpression(node) && operators.includes(node.operatorToken.kind);
/** @param {ts.Node} node */
const isNegation = (node) => ts.isPrefixUnaryExpression(node) && node.operator === Kind.ExclamationToken;

/** Recognizes a comparator such as `a.x - b.x || a.y - b.y`, whose operands are numbers. @param {ts.Node} node */
function isOrdering(node) {
  return hasOperator(node, [Kind.MinusToken]) || (hasOperator(node, [Kind.BarBarToken]) && isOrdering(node.left));
}

/** Returns true if the code around an expression decides by the truth of that expression. @param {ts.Node} node */
function isTested(node) {
  const { parent } = node;
  if (ts.isParenthesizedExpression(parent)) return isTested(parent);
  if (ts.isIfStatement(parent) || ts.isWhileStatement(parent)) return parent.expression === node;
  if (ts.isConditionalExpression(parent) || ts.isForStatement(parent)) return parent.condition === node;
  if (ts.isArrowFunction(parent) && ts.isCallExpression(parent.parent)) {
    const method = parent.parent.expression.name?.text;
    return parent.body === node && !ts.isBlock(node) && methodsWithPredicate.includes(method);
  }
  if (!hasOperator(parent, logicalOperators)) return isNegation(parent);
  // The last operand of `isOpen && { port }` is a value.
  const isValue =
    ts.isLiteralTypeLiteral(node) || ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node);
  return parent.operatorToken !== node && !isValue && !isOrdering(parent);
}

/** A condition is a comparison, or a tested expression that has no `&&`, `||` or `!` at its top. @param {ts.Node} node */
function isCondition(node) {
  if (ts.isParenthesizedExpression(node) || isNegation(node) || hasOperator(node, logicalOperators)) return false;
  return hasOperator(node, comparisons) || isTested(node);
}

/**
 * Returns the source with each condition as `globalThis.decide('FILE:LINE:COLUMN TEXT', condition)`, and the labels of
 * the conditions.
 * @param {string} name @param {string} code
 */
export function instrument(name, code) {
  const source = ts.createSourceFile(name, code, ts.ScriptTarget.Latest, true);
  /** @type {string[]} */
  const labels = [];
  let result = '';
  let copied = 0;
  const insert = (/** @type {number} */ position, /** @type {string} */ text) => {
    result += code.slice(copied, position) + text;
    copied = position;
  };
  const visit = (/** @type {ts.Node} */ node) => {
    if (!isCondition(node)) return void ts.forEachChild(node, visit);
    const { line, character } = source.getLineAndCharacterOfPosition(node.getStart());
    const label = `${name}:${line + 1}:${character + 1} ${node.getText().replace(/\s+/g, ' ').slice(0, 80)}`;
    labels.push(label);
    insert(node.getStart(), `globalThis.decide(${JSON.stringify(label)}, `);
    ts.forEachChild(node, visit);
    insert(node.getEnd(), ')');
  };
  ts.forEachChild(source, visit);
  return { code: result + code.slice(copied), labels };
}
