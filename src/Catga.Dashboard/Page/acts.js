// The buttons Retry, Stop and Discard, for one run or message, or for all that a search finds.
import { queryOf } from "./address.js";
import { ask, tell } from "./connection.js";
import { count, element, list, shortName } from "./elements.js";
import { kinds } from "./kinds.js";
import { readAgain } from "./reading.js";

// Thousands of items take their time, and the node stops working on them when the page gives up.
const timeoutForAll = 10 * 60 * 1000;
const results = { Retry: "retried", Stop: "stopped", Discard: "discarded" };
const adjectives = {
  retried: "that are being retried", failed: "that have failed", running: "that run", waiting: "that wait",
};

export function showActs(container, view, { id, name: fullName, state, acts }) {
  const name = shortName(fullName);
  list(container, acts, act => `${id} ${state} ${act}`, act => element("button", {
    type: "button",
    ariaLabel: `${act} ${name}`,
    onclick: event => (act === "Retry" || confirm(`${act} ${name}? This cannot be undone.`))
      && change(event.target, view, act, { state, id }, changed => changed > 0
        ? describe(name, act, changed)
        : `Nothing was done, because ${name} has changed in the meantime.`),
  }, act));
}

export function showActsForAll(container, view, acts, { state, text, queue, name }) {
  const { noun } = kinds[view];
  const search = { state, text, queue, name };
  const which = [
    `all ${noun}s`,
    name && `of ${shortName(name)}`,
    queue !== undefined && (queue ? `in the queue ${queue}` : "of jobs and delayed commands"),
    adjectives[state.toLowerCase()],
    text && `and contain "${text}"`,
  ].filter(Boolean).join(" ");
  list(container, acts, act => `${view} ${queryOf(search)} ${act}`, act => element("button", {
    type: "button",
    onclick: event => confirm(`${act} ${which}, also those on other pages? This cannot be undone.`)
      && change(event.target, view, act, search, changed => describe(count(changed, noun), act, changed), timeoutForAll),
  }, `${act} all`));
}

const describe = (what, act, changed) =>
  `${what} ${act === "Retry" ? "will be" : changed === 1 ? "was" : "were"} ${results[act]}.`;

async function change(button, view, act, search, describeResult, timeout) {
  button.disabled = true;
  const { value, failure } =
    await ask(`lists/${view}/${act.toLowerCase()}?${queryOf(search)}`, { method: "POST", timeout });
  tell(failure ?? describeResult(value));
  button.disabled = false;
  readAgain();
}
