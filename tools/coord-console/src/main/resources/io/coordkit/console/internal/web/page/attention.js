// The overview. Each section is asked separately, so a store that is down hides no other one.
import {askForAll, bulkActions} from './actions.js';
import {get} from './api.js';
import {button, element, fill, link, quiet, title} from './dom.js';
import {withRunbook} from './runbook.js';
import {storesPanel} from './stores.js';
import {age, count, text} from './values.js';

/** The last answer of each section: count and groups, or error. */
const answers = new Map();
const asking = new Map();

/** Asks a section, unless an earlier request is still open. */
export function check(section) {
  if (!asking.has(section)) {
    asking.set(section, get('attention', {section: section.name})
      .catch(error => ({count: 0, gids: [], groups: [], error: error.message}))
      .then(answer => {
        answers.set(section, answer);
        asking.delete(section);
      }));
  }
  return asking.get(section);
}

/** A transaction can need attention in the log and at its branches. It still counts once. */
function total(known) {
  const transactions = new Set(known.flatMap(answer => answer.gids));
  return known.filter(answer => !answer.gids.length).reduce((sum, answer) => sum + Number(answer.count), transactions.size);
}

/** Returns the state of some sections, and a short text for it. A count is complete only in the state trouble. */
export function summary(sections) {
  const known = sections.map(section => answers.get(section)).filter(Boolean);
  const items = total(known);
  if (known.some(answer => answer.error)) {
    return {state: 'down', badge: items ? `${count(items)} !` : '!'};
  }
  const state = known.length < sections.length ? 'unknown' : items ? 'trouble' : 'good';
  return {state, badge: items ? count(items) : ''};
}

/** Draws the view, and returns a function that draws it again if an answer has changed. */
export function attentionView(view, tabs) {
  const sections = tabs.flatMap(tab => tab.sections);
  const list = element('div', {id: 'attention'});
  const states = element('ul', {id: 'states'});
  view.className = 'overview';
  fill(view,
    element('section', {}, title('Needs attention', quiet('by cause, oldest first')), list),
    element('div', {class: 'side'}, element('section', {}, title('State'), states), storesPanel));
  let drawn = '';
  const draw = () => {
    const now = JSON.stringify(sections.map(section => answers.get(section)));
    if (now !== drawn) {
      drawn = now;
      const focused = view.contains(document.activeElement) && document.activeElement.dataset.focus;
      fill(list, causes(sections));
      fill(states, tabs.map(stateOf));
      [...view.querySelectorAll('[data-focus]')].find(each => each.dataset.focus === focused)?.focus();
    }
  };
  draw();
  return draw;
}

const since = ({group}) => group.since ? Date.parse(group.since) : Number.MAX_SAFE_INTEGER;

function causes(sections) {
  const groups = sections.flatMap(section => (answers.get(section)?.groups ?? []).map(group => ({section, group})));
  if (groups.length) {
    const items = total(sections.map(section => answers.get(section)).filter(Boolean));
    return [
      element('ol', {}, groups.sort((one, other) => since(one) - since(other)).map(cause)),
      groups.reduce((sum, {group}) => sum + Number(group.count), 0) > items
        && quiet(`${count(items)} in all. A transaction and its branches can appear in several lines.`),
    ];
  }
  const {state} = summary(sections);
  const isRead = section => answers.has(section) && !answers.get(section).error;
  const words = {
    good: sections.length ? 'Nothing needs attention.' : 'No locks, IDs, transactions, sagas or messages are configured.',
    unknown: 'Querying the stores...',
    down: `${sections.some(isRead) ? 'Some stores cannot' : 'No store can'} be read, so it is unknown what needs attention.`,
  };
  return element('p', {class: 'calm lamp', 'data-state': state}, words[state]);
}

function cause({section, group}) {
  const filters = Object.entries(group.filters).map(([name, wanted]) => [`filter.${name}`, wanted]);
  const query = {section: section.name, ...Object.fromEntries(filters)};
  const all = link(query, text(group.cause));
  const oldest = link({section: section.name, key: group.example}, text(group.example));
  const buttons = (group.retry ? bulkActions(section) : [])
    .map(action => button(action.label, () => askForAll(section, action, query), {'data-all': action.name}));
  [all, oldest, ...buttons].forEach((each, index) => each.dataset.focus = `${section.name} ${index} ${group.cause}`);
  const waiting = Number(group.waiting);
  return element('li', {},
    element('p', {class: 'count'}, count(Number(group.count))),
    element('div', {class: 'cause'},
      element('p', {class: 'name'}, all),
      quiet(`${section.title}. `, waiting && `Not yet attempted: ${count(waiting)} more. `, 'Oldest: ', oldest),
      group.detail && element('p', {class: 'why'}, withRunbook(group.detail))),
    element('p', {class: 'age'}, group.since && age(group.since)),
    element('div', {class: 'buttons'}, buttons));
}

function stateOf(tab) {
  const {state: known, badge} = summary(tab.sections);
  const state = known === 'good' && tab.sections.some(section => answers.get(section).delayed) ? 'delayed' : known;
  const words = {good: 'nothing to resolve', delayed: 'some are unfinished', unknown: 'asking...', down: 'cannot be read',
    trouble: `${badge} to resolve`};
  const errors = tab.sections.filter(section => answers.get(section)?.error).map(section =>
    quiet(tab.sections.length > 1 && `${section.title}: `, text(answers.get(section).error)));
  return element('li', {'data-state': state, 'data-section': tab.sections[0].name},
    element('p', {class: 'lamp'}, tab.title, element('b', {}, words[state])),
    errors);
}
