// A Coordkit participant for Node 26 or later: the protocol and the guard of txn-http/PROTOCOL.md. Copy this file.
import { createHash, timingSafeEqual } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const MAX_BYTES = 1_048_576;
const MAX_NUMBER = 2n ** 63n - 1n;
const OPERATIONS = ['try', 'confirm', 'cancel', 'can-commit', 'pre-commit'];
const GUARD = 'guard';

/** Ends a call with an answer other than "done", and rolls its local transaction back. */
class NotDone extends Error {
  constructor(status, answer, reason, headers = {}) {
    super(reason);
    Object.assign(this, { status, answer, headers });
  }
}

const refusal = (code, reason, headers) => new NotDone(409, 'refused', reason, { 'coordkit-refusal': code, ...headers });
const error = (status, reason, headers) => new NotDone(status, 'error', reason, headers);
const sha256 = (bytes) => createHash('sha256').update(bytes).digest();

/** Throw this from a try to abort the transaction. The code has 1 to 23 letters, digits, hyphens and underscores. */
export const refuse = (code, reason) => refusal('BUSINESS', reason, { 'coordkit-business-code': code });

/** Throw this from a try that cannot read its payload. */
export const unsupported = (reason) => refusal('UNSUPPORTED', reason);

/** A store throws this if a row stays locked. The coordinator then repeats the call. */
export const busy = (reason) => new NotDone(503, 'busy', reason);

/**
 * Serves one participant. Pass `handle` to an HTTP server, and run `recover` beside it.
 *
 * - `name`: the participant's name in the coordinator's settings.
 * - `secret`: the secret that coordinators must send.
 * - `logs`: a Map from the name of each log to the `{ url, secret }` for its inquiries.
 * - `store`: the database. file-store.mjs says what it must do.
 * - `steps`: the business logic, `try`, `confirm` and `cancel`. Each gets the local transaction and
 *   `{ gid, branch, payload, result }`. A try may return its result as a Buffer. Set `returnsResult` if it does.
 * - `askAfterMillis` and `scanEveryMillis`, both optional: when inquiries begin, and how often `recover` scans.
 */
export class Participant {
  #options;

  constructor(options) {
    if (!/^[!-~]{16,256}$/.test(options.secret ?? '')) {
      throw new Error('The secret must have 16 to 256 printable ASCII characters without spaces.');
    }
    this.#options = { askAfterMillis: 10_000, scanEveryMillis: 1_000, ...options };
  }

  handle = async (request, response) => {
    let echo = {};
    try {
      const call = await readCall(request, this.#options.secret);
      echo = headersOf(call, ['gid', 'branch', 'operation']);
      this.#checkSupported(call);
      const { result } = await this.#guard(call);
      const body = call.wantsResult && result !== undefined ? Buffer.from(result, 'base64') : undefined;
      const length = body && { 'coordkit-result-length': body.length };
      send(response, 200, 'done', { ...echo, ...length, 'content-type': 'application/octet-stream' }, body);
    } catch (failure) {
      if (!(failure instanceof NotDone)) console.error('A call has failed:', echo, failure);
      const { status, answer, headers, message } =
        failure instanceof NotDone ? failure : error(500, "The call has failed. See the participant's log.");
      send(response, status, answer, { ...echo, ...headers, 'content-type': 'text/plain;charset=utf-8' }, message);
    }
  };

  #checkSupported({ participant, operation, home, wantsResult }) {
    const { name, logs, steps } = this.#options;
    if (participant !== name) throw refusal('UNKNOWN_PARTICIPANT', `This URL serves no participant '${participant}'.`);
    if (operation === 'can-commit' || operation === 'pre-commit') throw unsupported(`'${name}' has no ${operation}.`);
    if (operation === 'try' && !logs.has(home)) throw unsupported(`'${name}' cannot ask the log '${home}'.`);
    if (wantsResult && !steps.returnsResult) throw unsupported(`'${name}' returns no result.`);
  }

  /** Carries a call out in one local transaction, and returns the new guard row. */
  #guard(call) {
    const key = `${call.gid} ${call.branch}`; // A name has no space.
    const hash = sha256(call.payload).toString('hex');
    return this.#options.store.transaction(async (tx) => {
      const old = await tx.lock(GUARD, key);
      if (old && call.operation === 'cancel' && isForeign(old, call)) {
        tx.put(GUARD, key, { ...old, due: true }); // Only its own log can say how that branch ends.
        return {};
      }
      if (old) checkSameBranch(old, call, hash);
      if (old && isOlder(call, old)) return old; // A repeated try of a confirmed branch.
      const { gid, branch, participant, epoch, home, coordinator, deadline } = call;
      const row = { gid, branch, participant, hash, ...old, epoch, home, coordinator, deadline, time: Date.now() };
      Object.assign(row, await this.#act(tx, call, old));
      tx.put(GUARD, key, row);
      return row;
    });
  }

  /** Runs the step that the call needs in this state, and returns the changes to the guard row. */
  async #act(tx, { operation, gid, branch, payload }, row) {
    const { steps } = this.#options;
    const step = { gid, branch, payload, result: row?.result === undefined ? undefined : Buffer.from(row.result, 'base64') };
    switch (`${operation} ${row?.state ?? 'new'}`) {
      case 'try new': {
        const result = await steps.try(tx, step);
        if (result?.length > MAX_BYTES) throw unsupported(`The result has more than ${MAX_BYTES} bytes.`);
        return { state: 'tried', payload: payload.toString('base64'), result: result?.toString('base64') };
      }
      case 'confirm tried':
      case 'cancel tried':
        try {
          await steps[operation](tx, step);
        } catch (cause) {
          // Only a try can be refused.
          throw cause.answer === 'refused' ? new Error(`A ${operation} cannot be refused.`, { cause }) : cause;
        }
        return { state: operation === 'confirm' ? 'confirmed' : 'cancelled', payload: undefined };
      case 'cancel new':
        return { state: 'cancelled' };
      case 'try tried':
      case 'try confirmed':
      case 'confirm confirmed':
      case 'cancel cancelled':
        return {};
      case 'try cancelled':
        throw refusal('LATE_TRY', 'The branch is already cancelled.');
      default:
        throw refusal('WRONG_STATE', `A ${operation} does not fit a branch that is ${row?.state ?? 'unknown'}.`);
    }
  }

  /** Ends the reservations whose coordinator stays silent. Runs as long as the process. */
  async recover() {
    const { name, store, askAfterMillis, scanEveryMillis } = this.#options;
    const isDue = (row) =>
      row.state === 'tried' && row.participant === name && (row.due || Date.now() - row.time >= askAfterMillis);
    let schedule = new Map();
    for (;;) {
      try {
        const due = await store.find(GUARD, isDue);
        schedule = new Map(due.map(([key]) => [key, schedule.get(key) ?? { at: 0, pause: scanEveryMillis }]));
        for (const [key, row] of due) {
          const next = schedule.get(key);
          if (performance.now() < next.at) continue;
          next.at = Infinity;
          // Not awaited, so that one branch cannot delay the others.
          this.#inquire(row)
            .catch((failure) => console.error('A branch stays reserved; asking again later:', key, failure))
            .finally(() => {
              next.at = performance.now() + next.pause;
              next.pause = Math.min(2 * next.pause, 10_000);
            });
        }
      } catch (failure) {
        console.error('The scan for open reservations has failed; continuing:', failure);
      }
      await sleep(scanEveryMillis, undefined, { ref: false });
    }
  }

  async #inquire(row) {
    const decision = await ask(this.#options.logs.get(row.home), row);
    if (!decision) return;
    const epoch = BigInt(decision.epoch) > BigInt(row.epoch) ? decision.epoch : row.epoch;
    await this.#guard({ ...row, operation: decision.operation, epoch, payload: Buffer.from(row.payload, 'base64') });
  }
}

function isOlder(call, row) {
  return BigInt(call.epoch) < BigInt(row.epoch);
}

/** Whether the row belongs to another participant or log. The names of logs count only if a mark is missing. */
function isForeign(row, call) {
  const [rowMark, callMark] = [row, call].map(({ coordinator }) => /\/\d+#([0-9a-z]+)$/.exec(coordinator)?.[1]);
  return row.participant !== call.participant || (rowMark && callMark ? rowMark !== callMark : row.home !== call.home);
}

function checkSameBranch(row, call, hash) {
  if (isForeign(row, call)) throw refusal('PAYLOAD_MISMATCH', 'The branch belongs to another log or participant.');
  const runsAgain = call.operation === 'try' && row.state === 'confirmed';
  if (isOlder(call, row) && !runsAgain) throw refusal('STALE_EPOCH', `A call with epoch ${row.epoch} came before.`);
  if (row.hash !== hash && !(call.operation === 'cancel' && row.state === 'cancelled')) {
    throw refusal('PAYLOAD_MISMATCH', 'The branch is known with another payload.');
  }
}

/** Returns the log's decision about a branch, or nothing while there is none. */
async function ask(log, row) {
  if (!log) throw new Error(`No URL is configured for the log '${row.home}'.`);
  const inquiry = { ...row, operation: 'inquire', format: 2 };
  const response = await fetch(log.url, {
    method: 'POST',
    redirect: 'error',
    signal: AbortSignal.timeout(5_000),
    headers: {
      authorization: `Bearer ${log.secret}`,
      ...headersOf(inquiry, ['format', 'operation', 'gid', 'branch', 'home', 'coordinator', 'epoch', 'deadline']),
      'coordkit-participant': row.participant,
      'coordkit-payload-hash': row.hash,
    },
  });
  await response.body?.cancel(); // The body is only the reason of a cancel.
  const header = (name) => response.headers.get(`coordkit-${name}`);
  const answer = header('answer');
  if (response.status === 200 && ['gid', 'branch', 'operation'].every((name) => header(name) === inquiry[name])) {
    if (answer === 'undecided') return undefined;
    if (['confirm', 'cancel'].includes(answer) && isNumber(header('epoch'), 1)) return { operation: answer, epoch: header('epoch') };
  }
  throw new Error(`The log '${row.home}' gave no valid answer (status ${response.status}).`);
}

async function readCall(request, secret) {
  const close = { connection: 'close' };
  if (!timingSafeEqual(sha256(request.headers.authorization ?? ''), sha256(`Bearer ${secret}`))) {
    throw error(401, 'The secret is missing or wrong.', { ...close, 'www-authenticate': 'Bearer' });
  }
  if (request.method !== 'POST') throw error(405, 'Use POST.', { ...close, allow: 'POST' });
  const payload = await readBody(request, () => error(413, `The payload has more than ${MAX_BYTES} bytes.`, close));

  const header = (name, isValid) => {
    const value = request.headers[`coordkit-${name}`];
    if (!isValid(value)) throw error(400, `The header coordkit-${name} is missing or not valid.`);
    return value;
  };
  const name = (maxLength) => (value) => /^[!-~]+$/.test(value ?? '') && value.length <= maxLength;
  header('format', (value) => value === '2');
  header('attempt', (value) => isNumber(value, 1));
  header('payload-length', (value) => value === String(payload.length));
  const operation = header('operation', (value) => OPERATIONS.includes(value));
  return {
    operation,
    payload,
    gid: header('gid', name(64)),
    branch: header('branch', name(32)),
    participant: header('participant', name(64)),
    home: header('home', name(64)),
    coordinator: header('coordinator', name(96)),
    // These two stay text, because a Number does not hold 64 bits.
    epoch: header('epoch', (value) => isNumber(value, 1)),
    deadline: header('deadline', (value) => isNumber(value, -MAX_NUMBER)),
    wantsResult: operation === 'try' && request.headers['coordkit-wants-result'] === '1',
  };
}

function readBody(request, tooLong) {
  return new Promise((resolve, reject) => {
    if (Number(request.headers['content-length']) > MAX_BYTES) return reject(tooLong());
    const chunks = [];
    let length = 0;
    request.on('data', (chunk) => ((length += chunk.length) > MAX_BYTES ? reject(tooLong()) : chunks.push(chunk)));
    request.on('end', () => resolve(Buffer.concat(chunks)));
    request.on('error', reject);
  });
}

function isNumber(text, least) {
  return /^-?\d{1,19}$/.test(text ?? '') && BigInt(text) >= least && BigInt(text) <= MAX_NUMBER;
}

function headersOf(values, names) {
  return Object.fromEntries(names.map((name) => [`coordkit-${name}`, values[name]]));
}

function send(response, status, answer, headers, body) {
  response.writeHead(status, { ...headers, 'coordkit-answer': answer, 'cache-control': 'no-store' }).end(body);
}
