// Chooses the view by the fragment of the address: none, runbook, section with key, or section with filters and after.
import {get, takeToken} from './api.js';
import {onActed, setOperator} from './actions.js';
import {attentionView, check} from './attention.js';
import {detailView} from './detail.js';
import {byId, element, fill} from './dom.js';
import {listView} from './list.js';
import {runbookView} from './runbook.js';
import {checkStores} from './stores.js';
import {drawBadges, drawTabs, tabsOf} from './tabs.js';
import {setClock, text, updateAges} from './values.js';

const REFRESH_MILLIS = 10000;

let sections = null;
let tabs = [];
let application = '';
let showsData = false;
let redraw = () => {};

async function connect() {
  const about = await get('console');
  setClock(about.now);
  showsData = about.showsData;
  setOperator(about.operator);
  sections = about.sections.map(section => ({...section, actions: about.readOnly ? [] : section.actions}));
  fill(byId('mode'), about.operator && text(about.operator),
    element('b', {}, about.readOnly ? 'Read-only' : 'Actions allowed'));
  application = about.application || 'Coordkit';
  fill(byId('application'), text(application));
  fill(byId('process'), text(about.process));
  tabs = tabsOf(sections);
  checkAll();
}

function checkAll() {
  checkStores();
  sections.forEach(section => check(section).then(() => {
    drawBadges();
    redraw();
  }));
}

async function show() {
  takeToken();
  try {
    if (!sections) {
      await connect();
    }
    byId('notice').hidden = true;
  } catch (error) {
    fill(byId('notice'), text(error.message)).hidden = false;
    return;
  }
  const parameters = new URLSearchParams(location.hash.slice(1));
  const section = sections.find(each => each.name === parameters.get('section'));
  const current = parameters.has('runbook') ? {title: 'Runbook'} : section;
  document.title = `${current?.title ?? 'Needs attention'} - ${application}`;
  drawTabs(tabs, current);
  // Each view has an element of its own, so a late answer for an earlier view changes nothing on the page.
  const view = element('div');
  const focused = document.activeElement;
  fill(byId('view'), view);
  redraw = () => {};
  if (parameters.has('runbook')) {
    runbookView(view, parameters.get('runbook'));
  } else if (!section) {
    redraw = attentionView(view, tabs);
  } else if (parameters.has('key')) {
    detailView(view, section, parameters.get('key'), {sections, showsData});
  } else {
    listView(view, section, parameters);
  }
  if (!focused.isConnected) {
    (byId(focused.id) ?? view.querySelector('h2')).focus();
  }
}

addEventListener('hashchange', () => {
  byId('dialog').close();
  show();
});
onActed(() => show().then(checkAll).then(() => document.querySelector('#view h2').focus()));
setInterval(() => {
  if (sections && !document.hidden && !byId('dialog').open) {
    updateAges();
    checkAll();
  }
}, REFRESH_MILLIS);
show();
