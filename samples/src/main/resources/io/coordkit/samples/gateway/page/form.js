import {freshNumber, submit} from './api.js';
import {amount, busy, byId, say} from './dom.js';

const DEMO_MILLIS = 900;
const MAX_DEMO_ORDERS = 3;

/** Lets the user place orders and deliveries, and switch on a stream of small orders. */
export function openForm() {
  const lines = () => [{sku: byId('sku').value, quantity: Number(byId('quantity').value)}];
  const buy = sender('buy', 'api/orders', 'orderNo', 'W', reply => reply.state === 'ORDER_CONFIRMED'
    ? [`${reply.orderNo} is confirmed: ${amount(reply.amountCents)}.`]
    : [`${reply.orderNo} is cancelled: ${reply.reason}`, true]);
  const restock = sender('restock', 'api/deliveries', 'deliveryNo', 'R',
    (reply, {lines: [{sku}]}) => [`Added ${reply.units} of ${sku} to the stock.`]);

  byId('form').addEventListener('submit', event => {
    event.preventDefault();
    buy({customer: byId('customer').value, lines: lines()});
  });
  byId('restock').addEventListener('click', () => byId('quantity').reportValidity() && restock({lines: lines()}));
  setInterval(() => byId('demo').checked && !document.hidden && demoOrder(), DEMO_MILLIS);
}

/** Returns a function that sends a request with a number in the field `key`, and shows what `describe` returns. */
function sender(button, path, key, prefix, describe) {
  const answer = byId('answer');
  // Kept until the outcome is known. If the user tries again, the services see that it is the same request.
  let open = null;
  return request => busy(byId(button), async () => {
    const text = JSON.stringify(request);
    if (open?.text !== text) {
      open = {text, number: freshNumber(prefix)};
    }
    say(answer, `Sending ${open.number}…`);
    try {
      say(answer, ...describe(await submit(path, {[key]: open.number, ...request}), request));
      open = null;
    } catch (e) {
      say(answer, e.unknownOutcome
        ? `${e.message}. If you press again, ${open.number} keeps its number, so it counts only once.`
        : e.message, true);
      open = e.unknownOutcome ? open : null;
    }
  });
}

let demoOrders = 0;

async function demoOrder() {
  const skus = [...byId('sku').options].map(option => option.value).filter(Boolean);
  if (skus.length === 0 || demoOrders >= MAX_DEMO_ORDERS) {
    return;
  }
  const any = () => skus[Math.floor(Math.random() * skus.length)];
  const lines = [...new Set([any(), any()])].map(sku => ({sku, quantity: 1 + Math.floor(Math.random() * 3)}));
  demoOrders++;
  try {
    await submit('api/orders', {orderNo: freshNumber('D'), customer: 'demo', lines});
  } catch (e) {
    // The list of orders shows the outcome.
  } finally {
    demoOrders--;
  }
}
