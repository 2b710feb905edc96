import {call} from './api.js';
import {byId, repeat, say} from './dom.js';

const EVERY_MILLIS = 5000;

/** Names the protocol and the stores. It asks again, because a service may restart with other options. */
export function watchBackends() {
  repeat(EVERY_MILLIS, async () => {
    try {
      const backends = await call('api/backends');
      for (const value of byId('backends').querySelectorAll('dd')) {
        say(value, backends[value.dataset.backend]);
      }
    } catch (e) {
      // The last answer stays. The lamps show which service is down.
    }
  });
}
