// Shows each snapshot, and gives the panels of the application what they need.
import { showBulkActions } from "./acts.js";
import { showAttention, showNoAnswer } from "./attention.js";
import { connect, send, tell } from "./connection.js";
import { byId, element } from "./elements.js";
import { showJobs } from "./jobs.js";
import { showCounts } from "./lists.js";
import { addNodeButton, showCluster, showSilentCluster } from "./nodes.js";
import { showRequests } from "./requests.js";
import { addHomeView, showLinks, showView } from "./views.js";
import { showWork } from "./work.js";

const watchers = [];
let shownAt;

const dashboard = {
  element,
  send,
  tell,
  addHomeView,
  addNodeButton,
  watch: watcher => watchers.push(watcher),
  addPanel: (title, ...children) => addPanel("panels", title, children),
  addNodePanel: (title, ...children) => addPanel("node-panels", title, children),
};

function addPanel(place, title, children) {
  const panel = element("section", {}, element("h2", {}, title), ...children);
  byId(place).prepend(panel);
  return panel;
}

function show(snapshot) {
  shownAt = new Date();
  showCluster(snapshot);
  document.title = showAttention(snapshot);
  showLinks(snapshot);
  showWork(snapshot);
  showBulkActions(snapshot);
  showRequests(snapshot);
  showJobs(snapshot.jobs);
  showCounts(snapshot);
  watchers.forEach(watch => watch(snapshot));
}

function showLoss() {
  showSilentCluster();
  document.title = showNoAnswer(shownAt);
}

// A double click presses a button once. The panels of the application decide that for their own buttons.
// A busy button is not really disabled, because it would lose the focus.
document.addEventListener("click", event => {
  const button = event.target.closest("button");
  if (button && (event.detail > 1 || button.ariaDisabled) && !button.closest(".panels"))
    event.stopPropagation();
}, { capture: true });

addEventListener("hashchange", showView);
for (const panel of document.body.dataset.panels.split(" ").filter(Boolean)) {
  try {
    (await import(new URL(panel, location))).default(dashboard);
  } catch (failure) {
    byId("attention").before(element("p", { className: "notice", role: "alert" },
      `The panel ${panel} could not be loaded: ${failure.message} Behind a proxy that changes the address, pass `
      + "MapCatgaDashboard a path that is relative to this page."));
  }
}

showView();
connect(show, showLoss);
