// Shows the outbox, and the received messages that could not be handled.
import { press } from "./connection.js";
import { byId, duration, element, list, number, setText } from "./elements.js";
import { showFailures } from "./failures.js";

const undelivered = {
  path: "dead-letters", repeat: "Deliver", repeated: "will be delivered again.", never: "delivered",
};
const unhandled = { path: "received", repeat: "Send again", repeated: "was sent again.", never: "handled" };

// Thousands of messages take their time, and the node stops working on them when the page gives up.
const timeoutForAll = 10 * 60 * 1000;

export function showMessages({ outbox, deadLetters, received }) {
  byId("messages").hidden = outbox === null && deadLetters === null;
  showFigures(outbox);
  showFailures(undelivered, deadLetters ?? []);
  byId("received-messages").hidden = received === null;
  showFailures(unhandled, received?.oldest ?? []);
}

function showFigures(outbox) {
  const figures = outbox === null ? [] : [
    ["Waiting", number(outbox.pending)],
    ["Oldest", outbox.oldestSeconds === null ? "–" : duration(outbox.oldestSeconds)],
    ["Published", outbox.published === null ? null : number(outbox.published)],
    ["Failed", number(outbox.dead)],
  ].filter(([, value]) => value !== null); // Not every store counts what was published.
  list(byId("outbox"), figures, ([name]) => name,
    ([name]) => element("div", {}, element("dt", {}, name), element("dd")),
    (figure, [, value]) => setText(figure.lastChild, value));
}

byId("deliver-all").onclick = event =>
  press(event.target, "dead-letters/replay", "All of these messages will be delivered again.", timeoutForAll);
byId("send-all").onclick = event =>
  press(event.target, "received/replay", "All of these messages were sent again.", timeoutForAll);
byId("discard-all").onclick = event =>
  confirm("Discard all received messages that have failed? They will never be handled.")
    && press(event.target, "received/discard", "All of these messages were discarded.", timeoutForAll);
