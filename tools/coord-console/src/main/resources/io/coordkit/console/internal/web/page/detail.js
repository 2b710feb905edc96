// The page of one item: the cause, the timeline, what to do, the data, and then the details.
import {actionButtons} from './actions.js';
import {advicePanels} from './advice.js';
import {get} from './api.js';
import {dataPanel} from './data.js';
import {button, element, fill, quiet, table, title} from './dom.js';
import {withRunbook} from './runbook.js';
import {showCurrentLane, timeline} from './timeline.js';
import {failure, heading, text, value} from './values.js';

export async function detailView(view, section, key, about) {
  const head = title(text(key));
  const content = element('div', {id: 'detail'}, quiet('Loading...'));
  view.className = 'item';
  fill(view, element('section', {class: 'head'}, head, content));
  try {
    const {row, facts, parts, runbook, guide, expected} = await get('row', {section: section.name, key});
    fill(head.firstChild, text(row.name));
    head.append(element('div', {class: 'buttons'},
      !guide && actionButtons(section, row),
      button('Refresh', () => dispatchEvent(new HashChangeEvent('hashchange')), {id: 'again', class: 'plain'})));
    const cells = section.columns.map((column, index) => [column, row.cells[index]]).slice(1);
    // An item with an age also has the time of its beginning, which shows how long ago that was.
    const list = element('dl', {}, [...cells, ...facts]
      .filter(([name, content]) => content !== '' && name !== 'age' && !(guide && IN_GUIDE.includes(name)))
      .map(fact));
    const tables = parts.filter(each => each.rows.length).map(part);
    const pointer = runbook && quiet(withRunbook(runbook), '.');
    if (!guide) {
      fill(content, row.trouble && element('p', {class: 'trouble'}, withRunbook(row.trouble)), list, pointer);
      view.append(...tables);
      return;
    }
    fill(content,
      element('p', {id: 'headline', class: 'lamp', 'data-state': row.trouble ? 'trouble' : 'unknown'},
        element('span', {}, text(guide.cause), '.')),
      guide.error && element('p', {class: 'error'}, text(guide.error)),
      guide.lanes.length && timeline(guide));
    showCurrentLane(content);
    view.append(...[
      advicePanels({section, row: {...row, expected}, sections: about.sections}, guide.advice),
      [section.data && dataPanel(section, key, about.showsData),
        element('section', {id: 'facts'}, title('Details'), list, pointer)],
    ].map(panels => element('div', {class: 'side'}, panels)), ...tables);
  } catch (error) {
    // A successful action can remove its item, so a missing item is no failure.
    fill(content, error.status === 404 ? quiet(text(error.message)) : failure(error));
  }
}

const IN_GUIDE = ['what to do', 'last error'];

/** Times also appear in UTC, for a search in logs. */
const fact = ([name, content]) => element('div', {},
  element('dt', {}, text(heading(name))),
  element('dd', {}, value(content), content.time && quiet(content.time.replace(/(\.\d{3})\d+/, '$1'))));

const part = ({name, columns, rows}) => element('section', {class: 'part'},
  title(heading(name)),
  table(columns.map(heading), rows.map(cells => cells.map(value))));
