// Creates and updates the elements of the page, and writes numbers and times.
export const byId = id => document.getElementById(id);

// Creates an element. All texts are set as text and never as HTML, because they come from the application.
export function element(name, properties = {}, ...children) {
  const created = Object.assign(document.createElement(name), properties);
  created.append(...children);
  return created;
}

// Keeps the elements of items that are still there, so that buttons do not lose the focus.
export function list(container, items, keyOf, create, update) {
  const old = new Map([...container.children].map(child => [child.dataset.key, child]));
  const keys = new Set(items.map(item => String(keyOf(item))));
  old.forEach((child, key) => keys.has(key) || remove(child));
  items.forEach((item, index) => {
    const key = String(keyOf(item));
    const child = old.get(key) ?? create(item);
    old.delete(key);
    child.dataset.key = key;
    update?.(child, item);
    if (container.children[index] !== child)
      container.insertBefore(child, container.children[index] ?? null);
  });
}

// The surrounding section takes over the focus, so that the keyboard does not start again at the top of the page.
function remove(child) {
  const section = child.contains(document.activeElement) && child.closest("section");
  if (section)
    Object.assign(section, { tabIndex: -1 }).focus({ preventScroll: true });
  child.remove();
}

// Keys and lock names can come from users. This writes characters that break a line or reverse the text as \uXXXX.
export const visible = text => text.replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
  character => `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`);

export function setText(target, text) {
  if (target.textContent !== text)
    target.textContent = text;
}

// Shows a text, or hides its element if there is none.
export function showText(target, text) {
  target.hidden = !text;
  setText(target, text || "");
}

// Creates a cell of a table. On a phone, its label precedes it, because the table has no header there.
export function cell(label, ...children) {
  const created = element("td", {}, ...children);
  created.dataset.label = label;
  return created;
}

export const number = value => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 });
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
export const milliseconds = value =>
  value === null ? "–" : value < 1000 ? `${number(value)} ms` : `${number(value / 1000)} s`;

export function duration(seconds) {
  if (seconds < 60)
    return count(seconds < 10 ? Math.round(seconds * 10) / 10 : Math.round(seconds), "second");
  return seconds < 3600 ? count(Math.floor(seconds / 60), "minute")
    : seconds < 86400 ? count(Math.floor(seconds / 3600), "hour")
    : count(Math.floor(seconds / 86400), "day");
}

// Creates an element for a time, which showTime keeps up to date.
export const time = () => element("time");

export function showTime(target, value) {
  const moment = new Date(value);
  const seconds = Math.round((moment - Date.now()) / 1000);
  target.dateTime = value;
  target.title = moment.toLocaleString();
  setText(target, seconds > 0 ? `in ${duration(seconds)}` : seconds > -2 ? "now" : `${duration(-seconds)} ago`);
}

// The name of a class without its namespace, or the end of a name such as "shop.order-placed.v1".
const lastPart = name => name.match(/^[\w.+-]*?([\w-]+(\.v?\d+)*)$/i)?.[1] ?? name;

// The run of an event has the name "Event#Handler". A job can have a name such as "Report #1".
export const shortName = name => /^\S+#[^\d\s]/.test(name) ? name.split("#").map(lastPart).join(" → ") : lastPart(name);
