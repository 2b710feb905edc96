// The dialog that states the effect of an action, asks for a reason, and shows the results.
import {get, post} from './api.js';
import {button, byId, element, fill} from './dom.js';
import {count, text} from './values.js';

const BATCH = 50;
const MAX_ROWS = 10000;
const NAMES_SHOWN = 5;
const PROBLEMS_SHOWN = 20;
const RESULT = ["The call's result", 'Use the format of its codec. Leave it empty if the call has no result.'];
const SIGNAL = ["The signal's value", 'Use the format of its codec.'];
const CHECKED_LATER = ' The application validates it before use. If it is invalid, the item needs attention, and '
  + 'its last error names the expected format.';

/** What the open dialog is about; null if it is closed. */
let current = null;
let acted = () => {};

export const onActed = listener => acted = listener;

/** The dialog asks for the name only if the server does not know it. */
export function setOperator(name) {
  byId('who').hidden = byId('operator').disabled = Boolean(name);
}

export const bulkActions = section => section.actions.filter(action => action.safe);

export const actionButtons = (section, row) => section.actions
  .filter(action => row.actions.includes(action.name))
  .map(action => button(action.label, () => ask(section, action, [row]),
    {'data-action': action.name, class: action.safe ? '' : 'danger'}));

/** The advice is that of the item's page, which knows more than the action's general effect. */
export function ask(section, action, rows, advice = '') {
  offer(open(section, action), rows);
  fill(byId('advice'), advice && !action.safe && [text(advice), '.']);
}

/** Collects the matching rows first. The action then works on exactly those, in the state in which they were counted. */
export async function askForAll(section, action, query) {
  const order = open(section, action);
  const rows = new Map();
  let after = '';
  try {
    do {
      say(`Counting... ${count(rows.size)}`);
      const page = await get('rows', {...query, after, many: true});
      if (order !== current) {
        return;
      }
      page.rows.filter(row => row.actions.includes(action.name)).forEach(row => rows.set(row.key, row));
      after = page.next;
    } while (after && rows.size < MAX_ROWS);
    offer(order, [...rows.values()]);
    if (after) {
      say('More may match. Repeat the action for the others.');
    }
  } catch (error) {
    if (order === current) {
      say(error.message, 'bad');
    }
  }
}

function say(words, kind = '') {
  fill(byId('progress'), words && text(words)).className = kind;
}

function open(section, action) {
  fill(byId('question'), action.label);
  fill(byId('effect'), action.effect);
  fill(byId('dismiss'), 'Close');
  ['advice', 'items', 'results', 'progress'].forEach(id => fill(byId(id)));
  byId('fields').hidden = byId('confirm').hidden = true;
  byId('reason').value = byId('result').value = '';
  byId('dialog').showModal();
  return current = {section, action, rows: [], begun: false};
}

function offer(order, rows) {
  const {action} = order;
  order.rows = rows;
  say(rows.length ? '' : 'This action applies to none of the matching rows.');
  if (rows.length) {
    const label = rows.length > 1 ? `${action.label}: ${count(rows.length)} items` : action.label;
    fill(byId('question'), label);
    fill(byId('items'), rows.slice(0, NAMES_SHOWN).map(row => element('li', {}, text(row.name))),
      rows.length > NAMES_SHOWN && element('li', {class: 'quiet'}, `and ${count(rows.length - NAMES_SHOWN)} more`));
    fill(byId('confirm'), label).className = action.safe ? 'primary' : 'primary danger';
    // Only a process with the call's codec knows the expected format, which is empty if there is no result.
    const [{result, expected}] = rows;
    byId('returned').hidden = !(action.result && result && expected !== '');
    const [asked, how] = action.name === 'signal' ? SIGNAL : RESULT;
    fill(byId('asked'), asked);
    fill(byId('format'), expected ? ['Expected: ', text(expected)] : how + CHECKED_LATER);
    byId('fields').hidden = byId('confirm').hidden = false;
    byId(byId('operator').disabled || byId('operator').value ? 'reason' : 'operator').focus();
  }
}

/** Sends the rows in batches. Stops at the first failure, and when the operator closes the dialog. */
async function carryOut(order) {
  const {section, action, rows} = order;
  const request = {action: action.name, operator: byId('operator').value, reason: byId('reason').value};
  if (byId('result').value) {
    request.result = byId('result').value;
  }
  const results = [];
  while (results.length < rows.length && results.at(-1)?.kind !== 'FAILED' && order === current) {
    say(`Working... ${count(results.length)} of ${count(rows.length)}`);
    const items = rows.slice(results.length, results.length + BATCH).map(({key, seen}) => ({key, seen}));
    const answer = await post('act', {section: section.name}, {...request, items})
      .catch(error => ({results: [{kind: 'FAILED', message: error.message, refused: error.status < 500}]}));
    results.push(...answer.results);
  }
  if (order === current) {
    report(rows, results);
    if (!byId('returned').hidden && results[0].kind === 'REFUSED') { // the operator can correct the result
      order.begun = byId('fields').hidden = byId('confirm').hidden = false;
      byId('result').focus();
    }
  }
}

function report(rows, results) {
  const problems = results.map((result, index) => ({...result, row: rows[index]})).filter(({kind}) => kind !== 'DONE');
  const lines = rows.length === 1 ? results : problems.slice(0, PROBLEMS_SHOWN);
  const done = `${count(results.length - problems.length)} of ${count(rows.length)} done.`;
  if (results.at(-1).kind === 'FAILED' && !results.at(-1).refused) {
    say(`${done} The last request failed, and may still take effect. Refresh before you retry.`, 'bad');
  } else {
    say(rows.length > 1 ? done : problems.length ? 'Nothing was changed.' : 'Done.', problems.length ? 'bad' : 'good');
  }
  fill(byId('results'), lines.map(({row, message}) =>
    element('li', {}, row && element('b', {}, text(row.name), ': '), text(message))));
  fill(byId('dismiss'), 'Close');
}

byId('order').addEventListener('submit', event => {
  event.preventDefault();
  if (current?.rows.length && !current.begun) {
    current.begun = true;
    byId('fields').hidden = byId('confirm').hidden = true;
    fill(byId('results'));
    fill(byId('dismiss'), current.rows.length > 1 ? 'Interrupt' : 'Close').focus();
    carryOut(current);
  }
});
byId('dismiss').addEventListener('click', () => byId('dialog').close());
byId('dialog').addEventListener('close', () => {
  if (!byId('dialog').open) { // the event comes late, so the next dialog may be open already
    const begun = current?.begun;
    current = null;
    if (begun) {
      acted();
    }
  }
});
