/** Returns the element with this id. */
export const byId = id => document.getElementById(id);

/** Creates an element. Children are elements or text, so no text is ever read as HTML. False children are left out. */
export function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  return fill(made, ...children);
}

/** Replaces the children of an element, and returns it. */
export function fill(parent, ...children) {
  parent.replaceChildren(...children.flat(2).filter(Boolean));
  return parent;
}

export function button(label, onClick, attributes = {}) {
  const made = element('button', {type: 'button', ...attributes}, label);
  made.addEventListener('click', onClick);
  return made;
}

/** Returns a link to a view. The parameters are those that main.js reads. */
export const link = (parameters, ...children) => element('a', {href: address(parameters)}, ...children);

export const address = parameters => '#' + new URLSearchParams(parameters);

/** Returns the head of a panel. Its heading gets the keyboard focus when the view changes. */
export const title = (heading, ...more) =>
  element('div', {class: 'title'}, element('h2', {tabindex: -1}, heading), ...more);

export const quiet = (...children) => element('p', {class: 'quiet'}, ...children);

/** Returns a table. On a phone, each cell shows the name of its column. */
export function table(columns, rows) {
  const line = cells => element('tr', {}, cells.map((cell, index) =>
    element('td', {'data-column': columns[index]}, cell)));
  return element('div', {class: 'table'}, element('table', {},
    element('thead', {}, element('tr', {}, columns.map(column => element('th', {scope: 'col'}, column)))),
    element('tbody', {}, rows.map(line))));
}
