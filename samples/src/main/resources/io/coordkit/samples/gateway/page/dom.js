/** Returns the element with this id. */
export const byId = id => document.getElementById(id);

/** Creates an element. Children are elements or text, so text from users is never read as HTML. */
export function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    made.setAttribute(name, value);
  }
  made.append(...children);
  return made;
}

/** Sets the text only if it differs, so that screen readers do not repeat it. */
export function say(target, text, bad = false) {
  if (target.textContent !== text) {
    target.textContent = text;
  }
  target.classList.toggle('bad', bad);
}

/** An answer can come between the two presses of a double click, so a button stays busy for this long after it. */
const REST_MILLIS = 1000;

/** Does the work unless the button is busy. Unlike `disabled`, `aria-disabled` lets the button keep the focus. */
export async function busy(button, work) {
  if (button.ariaDisabled) {
    return;
  }
  button.ariaDisabled = 'true';
  try {
    await work();
  } finally {
    setTimeout(() => button.ariaDisabled = null, REST_MILLIS);
  }
}

/** Formats cents as an amount. */
export const amount = cents => (Number(cents) / 100).toLocaleString('en', {minimumFractionDigits: 2});

/** Runs a task again and again, with a pause after each run. Pauses while the page is hidden. */
export async function repeat(millis, task) {
  for (;;) {
    if (!document.hidden) {
      await task();
    }
    await new Promise(resolve => setTimeout(resolve, millis));
  }
}
