// Words: texts in the page's language, numbers as people say them, elements.

const $ = id => document.getElementById(id);
const [texts, data] = ['texts', 'data'].map(id => JSON.parse($(id).textContent));
const state = { language: document.documentElement.lang, service: null };

/** A text in the page's language, its places filled. */
const say = (key, values = {}) =>
  texts[key][state.language].replace(/\{(\w+)\}/g, (_, name) => values[name]);

/** What the data name: in words if there are any, else as it is. */
const named = (family, name) => (texts[family + name] ? say(family + name) : name);

/** An element with text or children; text is never read as markup. */
function make(tag, content, kind, attributes = {}) {
  const element = document.createElement(tag);
  if (kind) element.className = kind;
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...[content].flat(Infinity).filter(part => part !== null && part !== undefined));
  return element;
}

/** A command that a click copies. */
function command(line) {
  const button = make('button', say('copy'), 'copy', { type: 'button' });
  button.onclick = () => copy(line, button);
  return make('div', [make('code', line), button], 'command');
}

const copy = (line, button) => copyText(line, button, say('copied'));
