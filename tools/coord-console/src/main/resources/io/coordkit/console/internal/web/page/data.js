// The application's own data of an item. It is always shown as text, and only if the console allows it.
import {download, get} from './api.js';
import {button, element, fill, quiet, title} from './dom.js';
import {count, failure, lines, text} from './values.js';

const FORMS = {JSON: ['JSON', 'json'], TEXT: ['text', 'txt'], BYTES: ['no text', 'bin']};

export function dataPanel(section, key, isShown) {
  const content = element('div', {}, quiet('Loading...'));
  const item = {section: section.name, key};
  if (isShown) {
    get('data', item).then(
      ({values}) => fill(content, values.length ? values.map(each => shown(item, each)) : quiet('No data is stored.')),
      error => fill(content, failure(error)));
  } else {
    fill(content, quiet('The data is hidden, because it may be personal. To see it, add --data to the show command of '
      + 'coordctl, or enable data in the console. See docs/production/console.md#showing-the-data'));
  }
  return element('section', {id: 'data'}, title('Data'), content);
}

function shown(item, {name, size, form, text: content, cut}) {
  const [words, ending] = FORMS[form];
  const file = `${item.key}-${name}`.replace(/[^A-Za-z0-9]+/g, '-').replace(/^-|-$/g, '') + '.' + ending;
  const problem = element('div');
  const save = () => download('download', {...item, name}, file).catch(error => fill(problem, failure(error)));
  return element('div', {class: 'value'},
    element('div', {class: 'title'},
      element('div', {},
        element('h3', {}, text(name[0].toUpperCase() + name.slice(1))),
        quiet(`${count(Number(size))} bytes, ${words}`)),
      element('div', {class: 'buttons'}, button('Download', save, {class: 'plain'}))),
    content && element('pre', {tabindex: 0}, lines(content)),
    cut && quiet('Truncated. The download has the whole value.'),
    problem);
}
