const TOKEN = 'coordkit-token';

/** The page's address may contain the login for a proxy, and fetch refuses such an address. */
const PAGE = location.origin + location.pathname;

/** Moves the token from the address to the storage of this tab, which pages of other ports cannot read. */
export function takeToken() {
  const parameters = new URLSearchParams(location.hash.slice(1));
  const token = parameters.get('token');
  if (token) {
    sessionStorage.setItem(TOKEN, token);
    parameters.delete('token');
    history.replaceState(null, '', location.pathname + (parameters.size ? `#${parameters}` : ''));
  }
}

export const get = (path, parameters = {}) => send(path, parameters, {}).then(json);

/** Returns the text of one of the page's own files. */
export async function file(name) {
  const response = await fetch(new URL(name, PAGE));
  return response.ok ? response.text() : json(response);
}

/** Lets the browser save the answer as a file. A plain link could not send the token. */
export async function download(path, parameters, name) {
  const response = await send(path, parameters, {});
  const href = URL.createObjectURL(await (response.ok ? response.blob() : json(response)));
  Object.assign(document.createElement('a'), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

/** Fetches the application's CSRF token each time, because a login replaces it. */
export async function post(path, parameters, body) {
  const {csrf} = await get('console');
  return send(path, {...parameters, ...csrf.parameter && {[csrf.parameter]: csrf.token}}, {
    method: 'POST',
    headers: {'Content-Type': 'application/json', ...csrf.header && {[csrf.header]: csrf.token}},
    body: JSON.stringify(body),
  }).then(json);
}

async function send(path, parameters, options) {
  const token = sessionStorage.getItem(TOKEN);
  const response = await fetch(new URL(`api/${path}?${new URLSearchParams(parameters)}`, PAGE), {
    ...options,
    redirect: 'manual',
    headers: {
      ...options.headers,
      'X-Requested-With': 'XMLHttpRequest', // so Spring Security does not return here after a login
      ...token && {'X-Coordkit-Token': token}, // Authorization is left to the login of a proxy
    },
  }).catch(() => {
    throw new Error('The console does not answer. Is its process still running?');
  });
  if (response.type === 'opaqueredirect' || response.status === 401) {
    throw new Error('Your login has ended. Reload the page.');
  }
  return response;
}

/** Returns the JSON of the answer, or throws an error with a message for the operator. */
async function json(response) {
  const answer = await response.json().catch(() => null);
  if (!response.ok || !answer) {
    const message = typeof answer?.error === 'string' ? answer.error : `The server answered with ${response.status}.`;
    throw Object.assign(new Error(message), {status: response.status});
  }
  return answer;
}
