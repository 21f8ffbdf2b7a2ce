// Shows the nodes, the last changes of the leader, and the locks.
import { queryOf } from "./address.js";
import { showClaims } from "./claims.js";
import { pageOf, press } from "./connection.js";
import { byId, count, duration, element, list, setText, visible } from "./elements.js";
import { showKeyedTasks } from "./tasks.js";

const buttons = [];
let latest;

// Adds a button to each node. Normally, it can be pressed while the node responds. If the click returns a promise, all
// buttons of the node wait for it.
export const addNodeButton = (label, click, isUsable = member => member.role) =>
  buttons.push({ label, click, isUsable });

export function showCluster(snapshot) {
  latest = snapshot;
  byId("nodes-panel").hidden = byId("changes-panel").hidden = snapshot.members.length === 0;
  setText(byId("leader"), describeCluster(snapshot));
  setText(byId("summary"), summarize(snapshot));
  setText(byId("term"), String(snapshot.term));
  list(byId("nodes"), snapshot.members, member => member.name, createNode, showNode);
  showChanges(snapshot.changes);
  showLocks(snapshot.locks);
  showKeyedTasks(snapshot.keyedTasks);
  showClaims(snapshot.claims);
}

// Without a connection, the last roles are not true any more. The nodes stay, because their buttons may start them.
export function showSilentCluster() {
  if (latest)
    showCluster({ ...latest, leader: null, members: latest.members.map(member => ({ ...member, role: null })) });
  setText(byId("leader"), latest?.members.length === 0 ? "The service is not responding" : "The leader is unknown");
}

// The connected node names the leader, and each node reports its own role. They can disagree during a failover, so the
// page shows a leader only when both agree.
const isLeader = ({ name, role }) => name === latest.leader && role === "Leader";

function describeCluster({ members, leader }) {
  if (members.length < 2)
    return members.length === 0 ? "The service is running" : "One node is running";
  if (members.some(isLeader))
    return `${leader} is the leader`;
  return members.some(({ name, role }) => name === leader && !role)
    ? "The leader is not responding"
    : "Waiting for a leader";
}

function summarize({ node, members, changes, leader }) {
  if (members.length === 0)
    return `This process runs on ${node}, without a cluster.`;

  const last = changes.at(-1);
  const seconds = members.some(isLeader) && last?.leader === leader ? (Date.now() - new Date(last.at)) / 1000 : null;
  return [
    seconds !== null && `Leader for ${duration(Math.max(1, Math.round(seconds)))}`,
    members.length > 1 && `${members.filter(member => member.role).length} of ${members.length} nodes responding`,
  ].filter(Boolean).join(" · ");
}

function createNode(member) {
  const own = buttons.map(({ label, click }) => element("button", {
    type: "button", ariaLabel: `${label} ${member.name}`,
    onclick: event => pressOnce(event.target.closest("li"), member.name, click),
  }, label));
  return element("li", {},
    element("div", { className: "top" }, element("a", { className: "name" }), element("span")),
    element("p", { className: "state" }),
    element("div", { className: "buttons" }, ...own, element("button", { type: "button", className: "drain" })));
}

async function pressOnce(card, name, click) {
  const find = () => latest.members.find(member => member.name === name);
  card.ariaBusy = "true";
  showButtons(card, find());
  try {
    await click(find());
  } finally {
    card.ariaBusy = "false";
    if (card.isConnected)
      showButtons(card, find());
  }
}

function showButtons(card, member) {
  card.querySelectorAll("button:not(.drain)").forEach((button, index) =>
    button.disabled = card.ariaBusy === "true" || !buttons[index].isUsable(member));
  showDrainButton(card.querySelector(".drain"), member);
}

function showDrainButton(button, { name, role, isDrained }) {
  const label = isDrained ? "Resume" : "Drain";
  const path = `nodes/${label.toLowerCase()}?${queryOf({ name })}`;
  button.hidden = !role || latest.members.length < 2;
  button.ariaLabel = `${label} ${name}`;
  setText(button, label);
  button.onclick = () => isDrained
    ? press(button, path, `${name} can own keys and become the leader again.`)
    : confirm(`Drain ${name}? Its keys and its leadership move to other nodes until you resume or restart it.`)
      && press(button, path, `${name} is drained.`);
}

function showNode(card, member) {
  const [link, badge] = card.firstChild.children;
  const leads = isLeader(member);
  card.className = leads ? "leads" : "";
  setText(link, member.name);
  link.href = `${pageOf(member.address)}#nodes`;
  link.title = `Open the dashboard on ${member.name}`;
  setText(badge, leads ? "Leader" : member.role === "Leader" ? "Unconfirmed" : member.role ?? "No response");
  badge.className = `pill ${leads ? "leads" : !member.role ? "bad" : member.role === "Follower" ? "good" : ""}`;
  const kind = {
    CatchingUp: "Catching up",
    Standby: "Never leads",
    Observer: "Does not vote",
  }[member.kind];
  const lag = member.behind === null ? null
    : member.behind > 0 ? `${count(member.behind, "entry").replace("entrys", "entries")} behind` : "Up to date";
  setText(card.querySelector(".state"), member.role
    ? [member.term < latest.term && "In an earlier term", lag, kind, member.isDrained && "Drained"]
      .filter(Boolean).join(" · ")
    : "Stopped or unreachable");
  showButtons(card, member);
}

function showChanges(changes) {
  const shown = changes.flatMap((change, index) => {
    const [before, next] = [changes[index - 1], changes[index + 1]];
    if (!change.leader)
      return next ? [] : { ...change, text: "The leader was lost" };
    const gap = before && !before.leader ? (new Date(change.at) - new Date(before.at)) / 1000 : 0;
    const pause = gap < 0.1 ? "" : ` after ${duration(gap)} without one`;
    return { ...change, text: `${change.leader} became the leader${pause}` };
  });
  list(byId("changes"), shown.reverse(), change => change.at, change => element("li", {
    className: change.leader ? "" : "lost",
    title: `Term ${change.term}`,
  }, change.text, element("time", { dateTime: change.at }, new Date(change.at).toLocaleTimeString())));
}

function showLocks(locks) {
  byId("locks-panel").hidden = locks === null;
  byId("no-locks").hidden = locks?.length > 0;
  setText(byId("no-locks"),
    latest.members.some(isLeader) ? "No locks are held." : "Locks are unknown without a leader.");
  list(byId("locks"), locks ?? [], lock => lock.resource,
    lock => element("li", {}, element("strong", {}, visible(lock.resource)), element("span")),
    (row, lock) => setText(row.lastChild, `Held by ${lock.nodeId ?? "a node"}`
      + (lock.waiting > 0 ? `, ${count(lock.waiting, "caller")} waiting` : "")));
}
