// The buttons that change one run or message, or all that a search finds.
import { queryOf } from "./address.js";
import { ask, press, tell } from "./connection.js";
import { count, element, list, shortName } from "./elements.js";
import { kinds } from "./kinds.js";
import { readAgain } from "./reading.js";

// Thousands of items take a long time, and the node stops working on them when the page aborts the request.
const timeoutForAll = 10 * 60 * 1000;
const results = { Retry: "retried", Stop: "stopped", Discard: "discarded" };
const adjectives = {
  retried: "that are being retried", failed: "that have failed", running: "that are running",
  waiting: "that are waiting",
};

const labels = { Start: "Start now", Retire: "Retire handler" };

export function showActs(container, view, item) {
  list(container, item.acts, act => `${item.id} ${item.state} ${act}`, act => element("button", {
    type: "button",
    ariaLabel: `${labels[act] ?? act} ${shortName(item.name)}`,
    onclick: event => changeOne(event.target, view, act, item),
  }, labels[act] ?? act));
}

function changeOne(button, view, act, { id, name: fullName, state }) {
  const name = shortName(fullName);
  if (act === "Start") {
    if (confirm(`Start ${name} now? It will not run again at its scheduled time.`))
      press(button, `runs/${id}/start`, `${name} is due now.`).then(readAgain);
  } else if (act === "Retire") {
    if (confirm(explainRetiring(fullName)))
      press(button, `handlers/retire?${queryOf({ name: fullName })}`, `${name} was retired.`).then(readAgain);
  } else if (act === "Retry" || confirm(`${act} ${name}? This cannot be undone.`)) {
    change(button, view, act, { state, id }, changed => changed > 0
      ? describe(name, act, changed)
      : `Nothing was done, because ${name} has changed in the meantime.`);
  }
}

const explainRetiring = name => `Retire the handler ${name}?\n\n`
  + "All its waiting runs are stopped, and it gets no further messages. This cannot be undone.\n\n"
  + "Retire it only if it was removed from every process. A worker that still has it would miss these messages.";

export function showActsForAll(container, view, acts, { state, text, queue, name }) {
  const { noun } = kinds[view];
  const search = { state, text, queue, name };
  const which = [
    `all ${noun}s`,
    name && `of ${shortName(name)}`,
    queue !== undefined && (queue ? `in the "${queue}" queue` : "of jobs and delayed commands"),
    adjectives[state.toLowerCase()],
    text && `and contain "${text}"`,
  ].filter(Boolean).join(" ");
  list(container, acts, act => `${view} ${queryOf(search)} ${act}`, act => element("button", {
    type: "button",
    onclick: event => confirm(`${act} ${which}, including those on other pages? This cannot be undone.`)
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
