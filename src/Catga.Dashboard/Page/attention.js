// Shows what needs attention, at the top of the page and in the tab title.
import { byId, duration, element, list, setText } from "./elements.js";
import { findUnreadable, findWorkProblems } from "./problems.js";

const longestElectionSeconds = 10;
const and = new Intl.ListFormat("en", { type: "conjunction" });
const or = new Intl.ListFormat("en", { type: "disjunction" });
let leadership;

// Shows the problems, the worst one first, and returns the title of the tab.
export function showAttention(snapshot) {
  const cluster = findClusterProblem(snapshot);
  const problems = [
    ...cluster ? [{ ...cluster, target: "#nodes" }] : [],
    ...cluster?.isDown ? [] : findUnreadable(snapshot), // A cluster that is down is the reason for these.
    ...findWorkProblems(snapshot).map(problem => ({ ...problem, isWork: true })),
  ];
  const heading = problems.length > 1 ? `${problems.length} issues need your attention`
    : problems.length === 1 ? "1 issue needs your attention"
    : snapshot.unknown.length > 0 ? "Loading counts…" : "Nothing needs your attention";
  setText(byId("heading"), heading);
  setText(byId("counted"), snapshot.countedSecondsAgo > 5
    ? `Some figures were counted ${duration(Math.round(snapshot.countedSecondsAgo))} ago.` : "");
  return showProblems(problems) ?? heading;
}

// Reports that no snapshots arrive, with the time of the last one. Returns the title of the tab.
export function showNoAnswer(lastAt) {
  setText(byId("heading"), "The status is unknown");
  return showProblems([{
    text: "No node is responding",
    advice: "All nodes have stopped, or the network is interrupted."
      + (lastAt ? ` The gray figures are from ${lastAt.toLocaleTimeString()}.` : ""),
    isDown: true,
  }]);
}

function showProblems(problems) {
  const keyOf = ({ target, text }) => `${target} ${text.replace(/[\d,]+/g, "")}`;
  list(byId("attention"), problems, keyOf, createProblem, (row, problem) => {
    row.className = problem.isDown ? "down" : problem.isFailure ? "work failure" : problem.isWork ? "work" : "";
    setText(row.querySelector("strong"), problem.text);
    setText(row.querySelector("span"), problem.advice || "");
  });
  return problems[0]?.text;
}

function createProblem({ target }) {
  const text = element("strong");
  return element("li", {}, target ? element("a", { href: target }, text) : text, " ", element("span"));
}

// A single snapshot can lack the leader for a moment, so the page measures how long that lasts. Only for its first
// snapshot, it relies on the node's history. A node can also lead without the connected node knowing it.
function watchLeadership({ members, changes, leader }) {
  const last = changes.at(-1);
  const state = leader || !last ? "known" : members.some(member => member.role === "Leader") ? "unknown" : "none";
  if (state !== leadership?.state)
    leadership = { state, since: leadership || last?.leader !== null ? Date.now() : new Date(last.at) };
  return Date.now() - leadership.since > longestElectionSeconds * 1000 ? state : "known";
}

function findClusterProblem(snapshot) {
  const { node, members, leader, isStateLost, hasLostMajority, missingMembers } = snapshot;
  const leaderState = watchLeadership(snapshot);
  const silent = members.filter(member => !member.role).map(member => member.name);
  if (isStateLost) {
    return {
      text: "Too many nodes have lost their data",
      advice: "Nothing can be read or changed. Run the command \"recover\" on a node that still has the data.",
      isDown: true,
    };
  }
  if (hasLostMajority) {
    return {
      text: `The majority is lost: ${silent.length} of ${members.length} nodes are not responding`,
      advice: `Nothing can be changed until a majority of nodes is running. Restart ${or.format(silent)}.`,
      isDown: true,
    };
  }
  if (missingMembers)
    return { text: "The cluster has not started yet", advice: missingMembers };

  if (leaderState === "unknown")
    return { text: `${node} does not know the leader`, advice: "Another node leads. See the node logs for the cause." };
  if (leaderState === "none") {
    return {
      text: "The nodes cannot elect a leader",
      advice: "Nothing can be changed. See the node logs for the cause.",
      isDown: true,
    };
  }
  return silent.length === 0 || !leader ? null : {
    text: `${and.format(silent)} ${silent.length === 1 ? "is" : "are"} not responding`,
    advice: (silent.includes(leader) ? "" : "The other nodes are handling the work. ")
      + `Restart ${and.format(silent)} before another node fails.`,
  };
}
