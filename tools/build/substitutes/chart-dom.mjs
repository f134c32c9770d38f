/**
 * Stands in for jsdom in the bundle of d3-node. The charts only create elements and serialize them, and jsdom
 * takes longer to load than a report takes to render. test/package/chart-dom.test.ts compares the two.
 */
const ENTITIES = { '&': '&amp;', '\u00A0': '&nbsp;', '"': '&quot;', '<': '&lt;', '>': '&gt;' };
const IN_TEXT = /[&\u00A0<>]/g;
const IN_ATTRIBUTE = /[&\u00A0"]/g;

const escaped = (text, special) => text.replace(special, (character) => ENTITIES[character]);

class Element {
  parentNode = null;
  #name;
  #attributes = new Map();
  #text = '';
  #children = [];

  constructor(ownerDocument, name) {
    this.ownerDocument = ownerDocument;
    this.#name = name;
  }

  setAttribute(name, value) {
    this.#attributes.set(name, String(value));
  }

  setAttributeNS(_namespace, name, value) {
    this.setAttribute(name, value);
  }

  set textContent(text) {
    this.#text = String(text);
    this.#children = [];
  }

  appendChild(child) {
    child.parentNode = this;
    this.#children.push(child);
    return child;
  }

  removeChild(child) {
    child.parentNode = null;
    this.#children = this.#children.filter((each) => each !== child);
  }

  get outerHTML() {
    const attributes = [...this.#attributes].map(
      ([name, text]) => ` ${name}="${escaped(text, IN_ATTRIBUTE)}"`,
    );
    const content = escaped(this.#text, IN_TEXT) + this.#children.map((child) => child.outerHTML).join('');
    return `<${this.#name}${attributes.join('')}>${content}</${this.#name}>`;
  }
}

export class JSDOM {
  constructor() {
    const document = { createElementNS: (_namespace, name) => new Element(document, name) };
    document.body = new Element(document, 'body');
    this.window = { document };
  }
}
