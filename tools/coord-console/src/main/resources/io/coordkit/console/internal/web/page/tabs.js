// The tabs. Related sections share a tab, so that all tabs fit into one row. A second row then shows those sections.
import {summary} from './attention.js';
import {byId, element, fill, link} from './dom.js';

/** The sections that each badge on the page counts. */
const badges = new Map();

export function tabsOf(sections) {
  return [...new Set(sections.map(section => section.tab))].map(name => {
    const own = sections.filter(section => section.tab === name);
    return {title: own.length > 1 ? name : own[0].title, sections: own};
  });
}

/** The current section is undefined for the overview. */
export function drawTabs(tabs, current) {
  const focused = document.activeElement.dataset.tab;
  const related = tabs.find(tab => tab.sections.length > 1 && tab.sections.includes(current))?.sections ?? [];
  const toFirst = (title, sections) => tab({section: sections[0].name}, title, sections, sections.includes(current));
  badges.clear();
  fill(byId('tabs'),
    tab({}, 'Needs attention', tabs.flatMap(each => each.sections), !current),
    tabs.map(each => toFirst(each.title, each.sections)));
  fill(byId('related'), related.map(section => toFirst(section.title, [section])));
  drawBadges();
  [...document.querySelectorAll('[data-tab]')].find(each => each.dataset.tab === focused)?.focus();
}

function tab(parameters, title, sections, isCurrent) {
  const badge = element('span', {class: 'badge'});
  const made = link(parameters, title, badge);
  made.ariaCurrent = isCurrent ? 'page' : null;
  made.dataset.tab = `${title} ${sections.length}`;
  badges.set(badge, sections);
  return made;
}

export function drawBadges() {
  badges.forEach((sections, shown) => {
    const {state, badge} = summary(sections);
    fill(shown, badge).dataset.state = state;
  });
}
