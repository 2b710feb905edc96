// A worker that reads the events of all orders. All tabs share it, so that they need only one connection together.

const SHOWN = 10;
/** No event says that there are no orders. So a stream that stays silent for this long has none. */
const SILENCE_MILLIS = 1000;
const tabs = [];
const view = {status: 'Connecting…', bad: false, orders: []};
let isOutdated = false;
let silence;

function publish(change) {
  clearTimeout(silence);
  Object.assign(view, change);
  tabs.forEach(tab => tab.postMessage(view));
}

const source = new EventSource(`api/orders/events?latest=${SHOWN}`);
source.onopen = () => {
  isOutdated = true; // the latest orders are sent again
  publish({status: 'Live', bad: false});
  silence = setTimeout(() => publish({orders: []}), SILENCE_MILLIS);
};
source.onerror = () => publish({status: 'Connecting…', bad: true});
source.addEventListener('problem', message => publish({status: JSON.parse(message.data).message, bad: true}));
source.addEventListener('order', message => {
  const order = JSON.parse(message.data);
  const known = isOutdated ? [] : view.orders;
  const isSame = other => other.orderNo === order.orderNo;
  isOutdated = false;
  publish({
    orders: known.some(isSame) ? known.map(other => isSame(other) ? order : other) : [order, ...known].slice(0, SHOWN),
  });
});

if ('onconnect' in self) {
  self.onconnect = ({ports: [tab]}) => {
    tabs.push(tab);
    tab.postMessage(view);
  };
} else {
  tabs.push(self);
}
