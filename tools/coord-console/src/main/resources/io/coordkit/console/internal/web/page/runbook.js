// Shows the runbook from the jar, and links to its entries. This reads only the Markdown that the runbook uses.
import {file} from './api.js';
import {element, fill, link, quiet, table, title} from './dom.js';
import {failure, text} from './values.js';

/** Shows a text, with a link in place of each path to an entry of the runbook. */
export const withRunbook = words => words.split(/docs\/production\/runbook\.md#([\w-]+)/)
  .map((part, index) => index % 2 ? link({runbook: part}, 'the runbook') : part && text(part));

export async function runbookView(view, entry) {
  const content = element('div', {id: 'runbook'}, quiet('Loading...'));
  fill(view, element('section', {}, title('Runbook'), content));
  try {
    fill(content, blocks((await file('runbook.md')).replaceAll('\r', '').replace(/^# .*/, '')));
    const heading = [...content.querySelectorAll('[data-entries]')]
      .find(each => each.dataset.entries.split(' ').includes(entry));
    heading?.focus();
    heading?.scrollIntoView();
  } catch (error) {
    fill(content, failure(error));
  }
}

/** A block of code, or the lines up to an empty one. Indented lines after that still belong to an item of a list. */
const BLOCK = /^```\w*\n([^]*?)\n```$|^.+(?:\n.+|\n\n(?: {2}|\d+\. ).+)*/gm;

/** A renamed heading follows its old anchor, to which the messages of older releases link. */
const HEADING = /^(?:<a id="([\w-]+)"><\/a>\n)?(#+) (.*)/;

const blocks = markdown => [...markdown.matchAll(BLOCK)]
  .map(([lines, code]) => code === undefined ? block(lines) : element('pre', {}, code));

function block(lines) {
  const [, oldEntry, marks, heading] = lines.match(HEADING) ?? [];
  if (heading) {
    const entry = heading.toLowerCase().replace(/[^a-z0-9 -]/g, '').replaceAll(' ', '-');
    const entries = oldEntry ? `${entry} ${oldEntry}` : entry;
    return element(`h${marks.length + 1}`, {'data-entries': entries, tabindex: -1}, heading);
  }
  if (lines.startsWith('|')) {
    const [columns, , ...rows] = lines.split('\n').map(row => row.slice(2, -2).split(' | '));
    return table(columns.map(name => name.replaceAll('`', '')),
      rows.map(cells => cells.map(cell => element('span', {}, inline(cell)))));
  }
  const start = lines.search(/^(-|\d+\.) /m);
  if (start < 0) {
    return element('p', {}, inline(lines));
  }
  const items = lines.slice(start).split(/^(?:-|\d+\.) /m).slice(1)
    .map(item => element('li', {}, blocks(item.replace(/^ {2,3}/gm, ''))));
  return element('div', {}, blocks(lines.slice(0, start)), element(lines[start] === '-' ? 'ul' : 'ol', {}, items));
}

const inline = words => words.split(/(`[^`]+`|\*\*[^*]+\*\*|\*[^*]+\*|\[[^\]]+\]\([^)]+\))/)
  .map((part, index) => index % 2 ? marked(part) : part);

function marked(part) {
  if (part.startsWith('`')) {
    return element('code', {}, part.slice(1, -1));
  }
  if (part.startsWith('*')) {
    return element(part.startsWith('**') ? 'b' : 'i', {}, inline(part.replaceAll('*', '')));
  }
  const [words, target] = part.slice(1, -1).split('](');
  // The console has no other page of the manual, so it names the file.
  return target.startsWith('#')
    ? link({runbook: target.slice(1)}, inline(words))
    : element('span', {}, inline(words), ` (${new URL(target, 'file:///docs/production/').pathname.slice(1)})`);
}
