import {element} from './dom.js';

/** Control characters, and all others that are invisible or change the writing direction. */
const INVISIBLE = /([\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}])/u;
const UNITS = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];

/** In a table, a longer text may break anywhere. */
const LONG = 20;

let clockOffset = 0;

/** Ages are computed with the server's clock, because the browser's may be wrong. */
export function setClock(now) {
  clockOffset = Date.parse(now) - Date.now();
}

/** Shows a text from a store. Invisible characters appear as their codes. */
export const text = stored => element('bdi', stored.length > LONG ? {class: 'long'} : {},
  stored.split(INVISIBLE).map((part, index) => index % 2
    ? element('span', {class: 'code'}, '\\u' + part.codePointAt(0).toString(16).padStart(4, '0'))
    : part));

/** As text, but line ends and tabs stay. Each line has its own writing direction. */
export const lines = stored => stored.split(/(\r?\n|\t)/).map((part, index) => index % 2 ? part : part && text(part));

export const failure = error => element('p', {class: 'failure', role: 'alert'}, text(error.message));

/** The usual terms for names that coordctl prints as they are. */
const TERMS = new Map([['gid', 'Transaction ID'], ['tag', 'Sequence'], ['worker', 'Worker ID']]);

/** Turns a name such as lastError or last-error into a heading. A name with spaces may contain an ID, which must stay. */
export const heading = name => TERMS.get(name) ?? name
  .replace(/^\S+$/, word => word
    .replace(/([a-z])([A-Z])/g, (_, last, first) => `${last} ${first.toLowerCase()}`)
    .replace(/[-_]/g, ' '))
  .replace(/(?<!\S)id(?!\S)/g, 'ID')
  .replace(/^./, first => first.toUpperCase());

export const count = number => number.toLocaleString('en');

/** Shows a cell. Numbers arrive as texts, and stay texts. */
export function value(cell) {
  if (typeof cell === 'boolean') {
    return cell ? 'yes' : 'no';
  }
  if (cell.time) {
    return element('time', {datetime: cell.time, title: cell.time}, relative(cell.time));
  }
  if (cell.seconds) {
    return element('span', {class: 'whole'}, duration(Number(cell.seconds)));
  }
  return cell && (/^-?\d{1,20}$/.test(cell) ? element('span', {class: 'whole'}, cell) : text(cell));
}

function duration(seconds) {
  const first = UNITS.findIndex(([, length]) => seconds >= length);
  if (first < 0) {
    return seconds > 0 ? `${Math.round(seconds * 1000)} ms` : '0 s';
  }
  const [[unit, length], next] = UNITS.slice(first);
  const whole = Math.floor(seconds / length);
  const rest = next && whole < 10 ? Math.floor(seconds % length / next[1]) : 0;
  return `${count(whole)} ${unit}` + (rest ? ` ${rest} ${next[0]}` : '');
}

function relative(time) {
  const seconds = Math.round((Date.now() + clockOffset - Date.parse(time)) / 1000);
  if (Number.isNaN(seconds)) {
    return time;
  }
  return seconds < 0 ? `in ${duration(-seconds)}` : `${duration(seconds)} ago`;
}

/** Shows how long ago a time was; nothing if it is still to come, as the deadline of a stopped branch may be. */
export const age = time => Date.parse(time) < Date.now() + clockOffset + 1000 && value({time});

export function updateAges() {
  document.querySelectorAll('time').forEach(time => time.textContent = relative(time.dateTime));
}
