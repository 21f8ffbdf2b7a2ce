// The buttons that change one run or message, or all that a search finds.
import { queryOf } from "./address.js";
import { ask, press, tell } from "./connection.js";
import { byId, count, element, list, number, setText, shortName } from "./elements.js";
import { nameOfItem } from "./items.js";
import { kinds } from "./kinds.js";
import { readAgain } from "./reading.js";

// Thousands of items take a long time. The node also finishes an action if its request ends early.
const timeoutForAll = 10 * 60 * 1000;
const results = { Retry: "retried", Stop: "stopped", Discard: "discarded" };
const activities = { Retry: "Retrying", Stop: "Stopping", Discard: "Discarding" };
const adjectives = {
  retried: "that are being retried", failed: "that have failed", running: "that are running",
  waiting: "that are waiting", stopped: "that were stopped",
};

const labels = { Start: "Start now", Retire: "Retire handler" };

export function showActs(container, view, item) {
  list(container, item.acts, act => `${item.id} ${act}`,
    act => element("button", { type: "button", ariaLabel: `${labels[act] ?? act} ${nameOfItem(item)}` },
      labels[act] ?? act),
    (button, act) => button.onclick = () => (item.isBatch ? changeBatch : changeOne)(button, view, act, item));
}

function changeBatch(button, view, act, { id, name }) {
  const final = `Its final command, ${shortName(name)},`;
  if (act === "Retry") {
    if (confirm(`Retry the failed and stopped items of this batch? ${final} runs only once.`))
      change(button, view, act, { state: "all", batch: id }, changed => describe(count(changed, "item"), act, changed));
  } else if (confirm(`Stop the remaining items of this batch? ${final} still runs, unless it has already.`)) {
    change(button, view, act, { state: "all", id },
      changed => changed > 0 ? "The batch is being stopped." : "The items of the batch have already ended.");
  }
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

export function showActsForAll(container, view, acts, { state, text, queue, name, batch }) {
  const search = { state, text, queue, name, batch };
  list(container, acts, act => `${view} ${queryOf(search)} ${act}`, act => element("button", {
    type: "button",
    onclick: event => changeAll(event.target, view, act, search, ", including those on other pages"),
  }, `${act} all`));
}

export function changeAll(button, view, act, search, remark = "") {
  if (confirm(`${act} ${describeSearch(view, act, search)}${remark}? This cannot be undone.`))
    change(button, view, act, search, changed => describe(count(changed, kinds[view].noun), act, changed));
}

// Shows the bulk actions of all operators, also after a reload.
export function showBulkActions({ bulkActions = [] }) {
  list(byId("bulk-actions"), bulkActions, action => action.id,
    () => element("li", { className: "activity" }, element("progress", { ariaLabel: "Progress" }), element("span")),
    ({ children: [bar, text] }, { view, act, search, changed, endedAt, failure }) => {
      const outcome = failure ? `It ended early, after at least ${number(changed)}. ${failure}`
        : endedAt ? `Finished: ${count(changed, kinds[view].noun)}.`
        : `${number(changed)} so far…`;
      bar.hidden = Boolean(endedAt);
      setText(text, `${activities[act]} ${describeSearch(view, act, search)}. ${outcome}`);
    });
}

const describeSearch = (view, act, { state, text, queue, name, batch }) => [
  `all ${kinds[view].noun}s`,
  name && `of ${shortName(name)}`,
  batch && `of the batch ${batch}`,
  queue !== undefined && (queue ? `in the "${queue}" queue` : "of jobs and delayed commands"),
  adjectives[state.toLowerCase()] ?? (act === "Stop" ? "that have not ended" : "that have failed or were stopped"),
  text && `and contain "${text}"`,
].filter(Boolean).join(" ");

const describe = (what, act, changed) =>
  `${what} ${act === "Retry" ? "will be" : changed === 1 ? "was" : "were"} ${results[act]}.`;

async function change(button, view, act, search, describeResult) {
  button.ariaDisabled = true;
  const timeout = search.id ? undefined : timeoutForAll;
  const { value, failure } =
    await ask(`lists/${view}/${act.toLowerCase()}?${queryOf(search)}`, { method: "POST", timeout });
  tell(failure ?? describeResult(value));
  button.ariaDisabled = null;
  readAgain();
}
