// Where the application keeps its data, in the words of its log.
import {get} from './api.js';
import {element, fill, quiet, title} from './dom.js';
import {text} from './values.js';

const list = element('ul', {id: 'stores'});
let drawn = '';

export const storesPanel = element('section', {}, title('Stores'), list);

/** A part may open its store late, so each refresh asks again. After a failure, the last answer stays. */
export async function checkStores() {
  const answer = await get('stores').catch(() => null);
  if (answer && JSON.stringify(answer) !== drawn) {
    drawn = JSON.stringify(answer);
    const addresses = [...new Set(answer.stores.map(store => store.address))];
    fill(list,
      addresses.map(address => element('li', {},
        element('p', {class: 'address'}, text(address)),
        answer.stores.filter(store => store.address === address).map(part))),
      !addresses.length && element('li', {}, quiet(text(answer.whyNone))));
  }
}

const part = store => quiet(element('b', {}, text(store.part)), store.data && ': ', text(store.data));
