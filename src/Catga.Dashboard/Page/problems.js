// Finds the runs and messages that need attention, the worst ones first.
import { addressOf } from "./address.js";
import { count, duration, shortName } from "./elements.js";
import { kinds } from "./kinds.js";

// Without these counts, the page cannot say whether something has failed.
export function findUnreadable({ jobsFailure, runsFailure, outboxFailure, receivedFailure }) {
  return [
    ["The jobs", jobsFailure],
    ["The runs", runsFailure !== jobsFailure && runsFailure],
    ["The outbox", outboxFailure],
    ["The received messages", receivedFailure],
  ].filter(([, failure]) => failure)
    .map(([what, advice]) => ({ text: `${what} cannot be read`, advice, isDown: true }));
}

export function findWorkProblems(snapshot) {
  const { jobs, runs, outbox, deadLetters, received } = snapshot;
  const [ofRuns, ofOutbox, ofReceived] = Object.values(kinds).map(kind => kind.count(snapshot));
  const failedRun = jobs?.failedRuns[0];
  return [
    ...(snapshot.endedTasks ?? []).map(name => ({
      text: `The singleton task ${name} has ended`,
      advice: "No node runs it until the leader changes. Use its AfterReturn property to restart it, or to indicate "
        + "that the task has finished.",
      target: "#nodes",
    })),
    ...(snapshot.unrunTasks ?? []).map(name => ({
      text: `No node runs the singleton task ${name}`,
      advice: "The leader does not have it. Register it in every process that can lead, or wait for a rolling "
        + "deployment to finish.",
      target: "#nodes",
    })),
    ...(snapshot.keyedTasks?.problems ?? []).map(text => ({ text, target: "#nodes" })),
    outbox?.hasNoSender && {
      text: "No process is sending outbox messages",
      advice: "Call AddOutboxProcessor() when you register services, or AddOutboxRelay() without a cluster. "
        + "If your own task sends them, register it with AddOutboxProcessor<TTask>() instead.",
      target: addressOf("outbox", { state: "waiting" }),
    },
    ...(runs?.queues ?? []).filter(queue => queue.problem).map(({ name, problem, waiting, retried }) => ({
      text: `The "${name}" queue has a problem`,
      advice: problem,
      target: addressOf("runs", { state: waiting === 0 && retried > 0 ? "retried" : "waiting", queue: name }),
    })),
    ...(runs?.queues ?? []).filter(queue => queue.pausedAt).map(({ name, pausedAt }) => ({
      text: `The "${name}" queue is paused`,
      advice: `It was paused on ${new Date(pausedAt).toLocaleString()}. Its runs wait until it is resumed.`,
      target: "#work",
    })),
    ...(jobs?.jobs ?? []).filter(job => job.skippedFor).map(describeSkipping),
    describe("outbox", "failed", ofOutbox?.failed, "message", "dead-lettered", deadLetters?.[0]),
    describe("received", "failed", ofReceived?.failed, "received message", "dead-lettered", received?.oldest[0]),
    describe("runs", "failed", ofRuns?.failed ?? jobs?.failedRuns.length, "run", "failed",
      failedRun && { name: failedRun.job || failedRun.command, error: failedRun.error }),
    describeRetried("outbox", ofOutbox, "message", outbox),
    describeRetried("received", ofReceived, "received message", received),
    describeRetried("runs", ofRuns, "run", runs),
  ].filter(Boolean);
}

const describe = (view, state, total, noun, words, example) => total > 0 && {
  text: `${count(total, noun)} ${words}`,
  advice: example?.error && `${total > 1 ? "For example, " : ""}${shortName(example.name)}: ${example.error}`,
  target: addressOf(view, { state }),
  isFailure: state === "failed",
};

const describeRetried = (view, counts, noun, figures) => describe(view, "retried", counts?.retried, noun,
  `${counts?.retried === 1 ? "is" : "are"} being retried`, figures?.retriedExample);

function describeSkipping({ name, command, skippedFor: run }) {
  const seconds = Math.max(0, Math.round((Date.now() - new Date(run.at)) / 1000));
  return {
    text: `Runs of ${name === command ? shortName(name) : name} are being skipped`,
    advice: run.state === "Running"
      ? `An earlier run has been running for ${duration(seconds)}. If it hangs, stop it.`
      : `An earlier run is still waiting. ${run.error ?? ""}`,
    target: `#runs/${run.id}`,
  };
}
