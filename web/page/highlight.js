// Colors a cell's code once the reader edits it.
//
// The build's colors are elements, so typed or pasted text would take the color of the token that it lands in.
// Replacing them would lose the cursor and the undo history. So live.css turns them off, and this colors ranges of the
// text instead. A browser without the CSS Custom Highlight API shows edited code in one color.

const KEYWORDS = "False None True and as assert async await break class continue def del elif else except finally for "
  + "from global if import in is lambda nonlocal not or pass raise return try while with yield";
// By highlight name, in order of precedence. A string that isn't closed yet ends with its line, or with the code.
const TOKENS = {
  comment: /#.*/,
  string: /(?:\b[bfr]{1,2})?(?:"""[^]*?(?:"""|$)|'''[^]*?(?:'''|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?)/,
  keyword: new RegExp(`\\b(?:${KEYWORDS.replaceAll(" ", "|")})\\b`),
  name: /(?<=\b(?:def|class) )\w+/,
  number: /\b\d[\d_]*(?:\.\d*)?(?:e-?\d+)?/,
};
const TOKEN = new RegExp(Object.entries(TOKENS).map(([name, { source }]) => `(?<${name}>${source})`).join("|"), "g");

const painted = new WeakMap();  // a cell's code -> [highlight, range] pairs

// The element's text, and a function that turns an offset in that text into a DOM position.
function indexText(code) {
  const pieces = [];
  let text = "";
  const walker = document.createTreeWalker(code);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    if (node.nodeName === "BR") text += "\n";
    if (node.nodeType !== Node.TEXT_NODE) continue;
    pieces.push({ node, start: text.length });
    text += node.data;
  }
  function positionAt(offset) {
    const { node, start } = pieces.findLast((piece) => piece.start <= offset);
    return [node, Math.min(offset - start, node.length)];
  }
  return { text, positionAt };
}

// Call this when the build's markup is back.
export function clearHighlights(code) {
  for (const [highlight, range] of painted.get(code) ?? []) highlight.delete(range);
  painted.set(code, []);
  delete code.dataset.edited;
}

export function highlightEdited(code) {
  clearHighlights(code);
  code.dataset.edited = "";
  if (!CSS.highlights) return;
  const { text, positionAt } = indexText(code);
  for (const { 0: token, index, groups } of text.matchAll(TOKEN)) {
    const name = Object.keys(groups).find((kind) => groups[kind]);
    if (!CSS.highlights.has(name)) CSS.highlights.set(name, new Highlight());
    const range = new Range();
    range.setStart(...positionAt(index));
    range.setEnd(...positionAt(index + token.length));
    painted.get(code).push([CSS.highlights.get(name).add(range), range]);
  }
}
