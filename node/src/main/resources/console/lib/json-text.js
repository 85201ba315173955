// @ts-check

/** A string, an empty object or array, a punctuation mark, or a number or word. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/**
 * Indents a JSON object or array. Only the white space between its tokens changes: numbers, escapes, and the order and repetitions of
 * keys stay as they are stored. Any other text is returned as it is.
 * @param {string} text
 * @param {number} lengthMax the result ends with the first token beyond this length
 */
export function indented(text, lengthMax) {
  if (!isObjectOrArray(text)) {
    return text;
  }
  let result = '';
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(depth)}`;
  for (const [token] of text.matchAll(TOKEN)) {
    if (token === '{' || token === '[') {
      depth++;
      result += token + newLine();
    } else if (token === '}' || token === ']') {
      depth--;
      result += newLine() + token;
    } else if (token === ',') {
      result += token + newLine();
    } else {
      result += token === ':' ? ': ' : token;
    }
    if (result.length > lengthMax) {
      break;
    }
  }
  return result;
}

/** @param {string} text */
function isObjectOrArray(text) {
  try {
    return JSON.parse(text) instanceof Object;
  } catch {
    return false;
  }
}
