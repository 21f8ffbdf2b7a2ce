// The three lists of the page, with their labels and counts.
const sum = (queues, figure) => queues.reduce((total, queue) => total + queue[figure], 0);

const stateNames = { retried: "Being retried" };
export const nameOfState = state => stateNames[state.toLowerCase()] ?? state[0].toUpperCase() + state.slice(1);
export const batchQueue = "catga.batches";
export const nameOfQueue = name => name === batchQueue ? "Batches" : `Queue: ${name}`;

// "has" says whether the application has such a list. "count" returns null as long as the counts are not known.
export const kinds = {
  runs: {
    title: "Runs",
    noun: "run",
    states: ["failed", "retried", "running", "waiting", "succeeded", "stopped", "all"],
    has: ({ jobs, runs, unknown }) => Boolean(jobs || runs || unknown.includes("runs")),
    count: ({ runs }, queue) => {
      const queues = runs?.queues.filter(each => queue === undefined || each.name === queue);
      return queues
        ? Object.fromEntries(["failed", "retried", "running", "waiting"].map(state => [state, sum(queues, state)]))
        : null;
    },
  },
  outbox: {
    title: "Outbox",
    noun: "message",
    states: ["failed", "retried", "waiting"],
    has: ({ deadLetters }) => deadLetters !== null,
    count: ({ outbox, deadLetters, unknown }) => outbox
      ? { failed: outbox.dead, retried: outbox.retried, waiting: Math.max(0, outbox.pending - (outbox.retried ?? 0)) }
      : deadLetters && !unknown.includes("outbox") ? { failed: deadLetters.length } : null,
  },
  received: {
    title: "Received messages",
    noun: "message",
    states: ["failed", "retried"],
    has: ({ received, unknown }) => Boolean(received || unknown.includes("received")),
    count: ({ received }) =>
      received && { failed: received.count, retried: received.retried, waiting: received.waiting },
  },
};
