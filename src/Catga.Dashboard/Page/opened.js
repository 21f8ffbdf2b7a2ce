// Shows the details of one run or message.
import { showActs } from "./acts.js";
import { addressOf } from "./address.js";
import { ask } from "./connection.js";
import { byId, element, list, number, setText, showText, showTime, time } from "./elements.js";
import { createActivity, nameOfItem, showActivity, showState } from "./items.js";
import { kinds } from "./kinds.js";
import { findLastSearch } from "./lists.js";
import { keepReading } from "./reading.js";

const activity = byId("opened-activity").appendChild(createActivity());

export function showOpened(view, id) {
  const { title, noun } = kinds[view];
  const gone = {
    runs: "It was discarded, or it finished and was removed.",
    outbox: "It was delivered, stopped or discarded.",
    received: "It is being retried, or it was handled or discarded.",
  }[view];
  setText(byId("opened-list"), `← ${title}`);
  byId("opened-list").href = findLastSearch(view) ?? `#${view}`;
  byId("opened").hidden = true;
  showText(byId("opened-status"), "Loading…");
  showText(byId("opened-failure"), null);
  keepReading(async signal => {
    const { value, failure } = await ask(`lists/${view}/${id}`, { signal });
    if (signal.aborted)
      return;
    showText(byId("opened-failure"), failure && `The ${noun} cannot be read. ${failure}`);
    showText(byId("opened-status"), value || failure ? null : `This ${noun} is no longer available. ${gone}`);

    // What was read before stays on the page, so that an operator can finish reading it.
    byId("opened").classList.toggle("old", !value);
    byId("opened-acts").hidden = byId("opened-state").hidden = !value;
    if (value)
      show(view, value);
  });
}

function show(view, { item, facts, content, error, stackTrace, headers, links = [], related = [] }) {
  const state = item.state.toLowerCase();
  byId("opened").hidden = false;
  byId("opened-list").href = findLastSearch(view)
    ?? addressOf(view, { state: kinds[view].states.includes(state) ? state : "all" });
  setText(byId("opened-name"), nameOfItem(item));
  showState(byId("opened-state"), item.state);
  showActs(byId("opened-acts"), view, item);
  showActivity(activity, item);
  byId("opened-links").hidden = links.length === 0;
  list(byId("opened-links"), links, link => `${link.label} ${link.url}`,
    ({ label, url }) => element("a", { href: url, target: "_blank", rel: "noopener noreferrer" }, label));
  byId("opened-related").hidden = related.length === 0;
  list(byId("opened-related"), related, other => other.url, ({ label, url }) => element("a", { href: url }, label));
  const attempts = { label: "Attempts", text: !item.isBatch && number(item.attempts) };
  showFacts(byId("opened-facts"), [attempts, ...facts].filter(fact => fact.text || fact.at));
  showFacts(byId("opened-headers"), Object.entries(headers ?? {}).map(([label, text]) => ({ label, text })));
  byId("opened-headers").parentElement.hidden = byId("opened-headers").children.length === 0;
  for (const [name, text] of [["error", error], ["stack-trace", stackTrace], ["content", content]]) {
    setText(byId(`opened-${name}`), text ?? "");
    byId(`opened-${name}`).parentElement.hidden = !text;
  }
}

// The name of a class breaks at a dot, and not in the middle of a word.
function showName(target, text) {
  if (target.textContent !== text)
    target.replaceChildren(...text.split(/(?=[.#])/).flatMap(part => [part, element("wbr")]));
}

function showFacts(container, facts) {
  list(container, facts, fact => fact.label,
    ({ label, at }) => element("div", {}, element("dt", {}, label),
      element("dd", {}, ...at ? [time(), element("small")] : [])),
    ({ lastChild: value }, { text, at }) => {
      if (!at)
        return showName(value, text);
      showTime(value.firstChild, at);
      setText(value.lastChild, new Date(at).toLocaleString());
    });
}
