// Draws the calls of an item as bars, with one lane for each step or branch.
import {element, quiet} from './dom.js';
import {text, value} from './values.js';

/** The sign and the word of each kind of bar, so that nothing depends on colour alone. */
const TONES = {
  DONE: ['✓', 'done'],
  UNDONE: ['↩', 'undone'],
  RUNNING: ['▸', 'running'],
  FAILED: ['✕', 'failed'],
  STOPPED: ['■', 'stopped'],
  OPEN: ['', 'not done, or unknown'],
};

export function timeline({start, end, lanes}) {
  const columns = Math.max(1, ...lanes.flatMap(each => each.bars).map(each => Number(each.column) + Number(each.width)));
  const drawn = element('figure', {id: 'timeline', 'aria-label': 'Timeline'},
    element('div', {class: 'axis'}, mark(start), element('span', {class: 'scale'}, 'in order, not to scale'), mark(end)),
    element('ol', {tabindex: 0}, lanes.map(lane)));
  drawn.style.setProperty('--columns', columns);
  return drawn;
}

/** A long timeline scrolls, so that the advice stays near. Call this once the timeline is on the page. */
export function showCurrentLane(parent) {
  const current = parent.querySelector('#timeline li:has([data-tone=FAILED], [data-tone=STOPPED], [data-tone=RUNNING])');
  current?.parentElement.scrollTo(0, current.offsetTop - current.parentElement.clientHeight / 2);
}

const mark = ({words, time}) => element('span', {}, words, time && ' ', time && value({time}));

const lane = ({name, about, state, note, bars}) => element('li', {},
  element('div', {class: 'lane'},
    element('p', {}, element('b', {}, text(name)), ' ', element('span', {class: 'state'}, state)),
    about && quiet(text(about))),
  element('div', {class: 'track'}, bars.map(bar), note && element('p', {class: 'note'}, text(note))));

function bar({label, tone, column, width}) {
  const [sign, word] = TONES[tone];
  const words = `${label}: ${word}`;
  const made = element('span', {class: 'bar', 'data-tone': tone, role: 'img', 'aria-label': words, title: words},
    element('span', {}, sign), element('span', {class: 'words'}, label));
  made.style.gridColumn = `${Number(column) + 1} / span ${width}`;
  return made;
}
