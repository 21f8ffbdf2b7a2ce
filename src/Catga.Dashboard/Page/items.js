// Shows what a row of a list and an opened item have in common.
import { element, setText, shortName } from "./elements.js";
import { nameOfState } from "./kinds.js";

const colours = { Failed: "bad", Retried: "warn", Succeeded: "good", Running: "leads" };

// A batch has the name of its final command.
export const nameOfItem = ({ name, isBatch }) => `${isBatch ? "Batch before " : ""}${shortName(name)}`;

export function showState(pill, state) {
  setText(pill, nameOfState(state));
  pill.className = `pill ${colours[state] ?? ""}`;
}

export const createActivity = () =>
  element("p", { className: "activity" }, element("progress", { max: 100, ariaLabel: "Progress" }), element("span"));

export function showActivity(target, { activity, percent }) {
  const [bar, text] = target.children;
  target.hidden = !activity && percent === null;
  bar.hidden = percent === null;
  bar.value = percent ?? 0;
  setText(text, [percent !== null && `${percent}%`, activity].filter(Boolean).join(" · "));
}
