// One page of a section, with its filters and its actions for many rows.
import {ask, askForAll, bulkActions} from './actions.js';
import {get} from './api.js';
import {address, button, element, fill, link, quiet, table, title} from './dom.js';
import {failure, heading, text, value} from './values.js';

/** Keys and lock names may begin or end with a space. In other fields, such a space was pasted by mistake. */
const EXACT = ['filter.key', 'filter.prefix'];
const AGES = {PT1M: '1 minute', PT10M: '10 minutes', PT1H: '1 hour', P1D: '1 day', P7D: '7 days'};

export async function listView(view, section, parameters) {
  const query = {section: section.name, ...Object.fromEntries([...parameters].filter(([name]) => /^filter\./.test(name)))};
  const rows = element('div', {id: 'rows'}, quiet('Loading...'));
  fill(view, element('section', {}, title(section.title), filters(section, query), cause(query), rows));
  try {
    let page = await get('rows', {...query, after: parameters.get('after') ?? ''});
    while (!page.rows.length && page.next && view.isConnected) { // with a filter, an empty page may not be the last one
      page = await get('rows', {...query, after: page.next, many: true});
    }
    fill(rows,
      page.rows.length ? rowTable(section, query, page.rows) : quiet('Nothing found.'),
      element('p', {class: 'pages'},
        parameters.has('after') && link(query, 'First page'),
        page.next && link({...query, after: page.next}, 'Next page')));
  } catch (error) {
    fill(rows, failure(error));
  }
}

/** The overview links to the items of one cause. That filter has no field, and a new search drops it. */
function cause({'filter.cause': words, ...others}) {
  return words && element('p', {id: 'cause', class: 'trouble'},
    'Only this cause: ', text(words), '. ', link(others, 'Show all causes'));
}

function filters(section, query) {
  const form = element('form', {class: 'filters', role: 'search'},
    section.filters.map(filter => field(filter, query[`filter.${filter.name}`] ?? '')),
    element('button', {id: 'search', class: 'primary'}, section.filters.length ? 'Search' : 'Refresh'));
  form.addEventListener('submit', event => {
    event.preventDefault();
    const fields = [...new FormData(form)].map(([name, entered]) => [name, EXACT.includes(name) ? entered : entered.trim()]);
    const wanted = address([['section', section.name], ...fields.filter(([, entered]) => entered)]);
    if (wanted === location.hash) {
      dispatchEvent(new HashChangeEvent('hashchange'));
    } else {
      location.hash = wanted;
    }
  });
  return form;
}

function field(filter, present) {
  const attributes = {id: `filter-${filter.name}`, name: `filter.${filter.name}`};
  const choices = filter.duration ? Object.entries(AGES) : filter.choices.map(choice => [choice, choice]);
  if (choices.length && present && !choices.some(([choice]) => choice === present)) {
    choices.push([present, present]); // from a link; the field must show every filter that applies
  }
  const input = choices.length
    ? element('select', attributes, [['', 'any'], ...choices].map(([value, label]) => element('option', {value}, label)))
    : element('input', {...attributes, type: 'search', maxlength: 500, autocomplete: 'off', autocapitalize: 'off'});
  input.value = present;
  return element('label', {}, filter.label, input);
}

function rowTable(section, query, rows) {
  const actions = bulkActions(section);
  const boxes = new Map(rows
    .filter(row => actions.some(action => row.actions.includes(action.name)))
    .map(row => [row, element('input', {type: 'checkbox', 'aria-label': `Select ${row.name}`})]));
  const first = row => element('div', {class: 'key' + (boxes.size ? ' selectable' : '')},
    boxes.get(row),
    link({section: section.name, key: row.key}, text(row.name)),
    row.trouble && element('span', {class: 'flag', role: 'img', 'aria-label': 'needs attention', title: 'Needs attention'}, '!'));
  const shown = table(section.columns.map(heading), rows.map(row => [first(row), ...row.cells.slice(1).map(value)]));
  const selected = action => [...boxes]
    .filter(([row, box]) => box.checked && row.actions.includes(action.name))
    .map(([row]) => row);
  const bar = element('div', {id: 'many', class: 'buttons'});
  const drawBar = () => fill(bar, actions.flatMap(action => selected(action).length
    ? button(`${action.label}: ${selected(action).length} selected`, () => ask(section, action, selected(action)),
      {class: 'primary', 'data-selected': action.name})
    : button(`${action.label}: all that match`, () => askForAll(section, action, query), {'data-all': action.name})));
  shown.addEventListener('change', drawBar);
  return [drawBar(), shown];
}
