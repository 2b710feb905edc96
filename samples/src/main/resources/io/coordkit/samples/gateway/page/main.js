import {watchBackends} from './backends.js';
import {offerFaults, watchHealth} from './faults.js';
import {openForm} from './form.js';
import {watchLocks} from './locks.js';
import {watchOrders} from './orders.js';
import {watchStock} from './stock.js';

watchHealth();
watchBackends();
watchStock();
watchOrders();
watchLocks();
openForm();
offerFaults();
