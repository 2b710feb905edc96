// A browser opens at most six connections to a server, for all its tabs together. So no request may keep one for long.
const GET_MILLIS = 5000;
const ATTEMPT_MILLIS = 2000;
const MAX_ATTEMPTS = 30;

/** A request that failed. `code` is the name of the status, NO_GATEWAY or NO_ANSWER_YET. */
export class ApiError extends Error {
  constructor(code, message) {
    super(message);
    this.code = code;
  }

  /** Whether this attempt or an earlier one may have been carried out. */
  get unknownOutcome() {
    return !['BAD_REQUEST', 'INVALID_ARGUMENT', 'ALREADY_EXISTS', 'UNAUTHENTICATED', 'UNIMPLEMENTED']
      .includes(this.code);
  }
}

/** Gets JSON from the gateway, or posts the body if there is one. */
export async function call(path, body, maxMillis = body ? null : GET_MILLIS) {
  const signal = maxMillis && AbortSignal.timeout(maxMillis);
  let response;
  let answer;
  try {
    response = await fetch(path, !body ? {signal} : {
      signal,
      method: 'POST',
      headers: {'Content-Type': 'application/json'},
      body: JSON.stringify(body),
    });
    answer = await response.json();
  } catch (e) {
    throw signal?.aborted
      ? new ApiError('NO_ANSWER_YET', 'The service does not answer')
      : new ApiError('NO_GATEWAY', 'The gateway does not answer');
  }
  if (!response.ok && answer.code) {
    throw new ApiError(answer.code, answer.message);
  }
  return answer;
}

/** Posts an order or a delivery. While it waits, it is sent again and again, which lets other requests pass. */
export async function submit(path, body) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call(path, body, ATTEMPT_MILLIS);
    } catch (e) {
      if (e.code !== 'NO_ANSWER_YET' || attempt === MAX_ATTEMPTS) {
        throw e;
      }
    }
  }
}

/** A number for an order or a delivery. A repeated request with the same number has no second effect. */
export const freshNumber = prefix => {
  const random = Math.floor(Math.random() * 36 ** 2).toString(36).padStart(2, '0');
  return `${prefix}-${Date.now().toString(36)}${random}`.toUpperCase();
};
