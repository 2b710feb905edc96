// What to do about an item: one recommendation, the work by hand in its three steps, and the other ways.
import {ask} from './actions.js';
import {button, element, fill, link, quiet, title} from './dom.js';
import {withRunbook} from './runbook.js';
import {text} from './values.js';

const ITEMS = {transactions: 'transaction', messages: 'message'};

/** Returns the panels. The server sends only advice that is valid now, and no other action gets a button. */
export function advicePanels(item, advice) {
  const having = role => advice.filter(each => each.role === role);
  const show = (roles, kind) => roles.flatMap(having).map(each => entry(item, each, kind));
  const isStopped = having('REPORT').length > 0;
  const steps = (isStopped || having('STOP').length > 0) && element('ol', {id: 'steps'},
    step('Stop', isStopped ? 'done' : 'now',
      isStopped ? quiet('The call is stopped. Coordkit does not retry it.') : show(['STOP'])),
    step('Check', isStopped ? 'now' : 'later',
      isStopped ? show(['CHECK']) : quiet('Check whether the call took effect. Do its work manually if needed.')),
    step('Choose what Coordkit does next', isStopped ? 'now' : 'later',
      isStopped ? show(['REPORT', 'AFTERWARDS']) : quiet('The choices appear after the first step.')));
  const recommended = show(['RECOMMENDED'], 'primary');
  const branches = show(['OPEN_BRANCH']);
  const others = show(['OTHER'], 'careful');
  const first = recommended.length ? recommended : steps;
  return [
    first && panel('recommended', 'What to do', first),
    steps && first !== steps && panel('by-hand', 'Or resolve it manually', steps),
    branches.length && panel('branches', 'Open branches', branches),
    others.length && element('section', {id: 'others'},
      element('details', {}, element('summary', {}, 'Other actions'), others)),
  ];
}

const panel = (id, heading, content) => element('section', {id}, title(heading), content);

const step = (name, progress, content) =>
  element('li', {'data-progress': progress}, element('h3', {}, name), content);

function entry({section, row, sections}, advice, kind = '') {
  const general = section.actions.find(each => each.name === advice.action && row.actions.includes(each.name));
  // What a choice does depends on the call, so its words come with the advice.
  const action = general && advice.label ? {...general, label: advice.label, effect: `${advice.text}.`} : general;
  const next = sections.some(each => each.name === advice.next.section) && advice.next;
  const control = action
    ? button(action.label, () => ask(section, action, [row], kind && !advice.label && advice.text),
      {'data-action': action.name, class: kind === 'careful' && !action.safe ? 'danger' : kind})
    : next && link(next, `Open the ${ITEMS[next.section] ?? 'branch'} `, text(next.key));
  return element('div', {class: 'advice'},
    element('p', {}, !action && advice.label && element('b', {}, advice.label, ': '), withRunbook(advice.text), '.'),
    control && element('div', {class: 'buttons'}, control),
    advice.command && command(advice, !control));
}

/** The command is open where the page itself cannot help. */
function command({command: line, hint}, isOpen) {
  const code = element('code', {}, text(line));
  const copy = button('Copy', async () => {
    getSelection().selectAllChildren(code);
    // Only secure pages have the clipboard. The older command copies the selection.
    const isCopied = await (navigator.clipboard?.writeText(line) ?? Promise.reject())
      .then(() => true, () => document.execCommand('copy'));
    fill(copy, isCopied ? 'Copied' : 'Selected');
  }, {class: 'plain'});
  return element('details', isOpen ? {open: ''} : {},
    element('summary', {}, 'With coordctl'),
    hint && quiet(text(hint), '.'),
    element('div', {class: 'block'}, element('pre', {}, code), copy));
}
