// Adds buttons to each node, so that you can watch what the cluster does when nodes fail and return.
export default function ({ addNodeButton, send, tell, watch }) {
  const timeout = 5000;
  const longestStart = 60000;

  // The snapshots need some seconds to show that a node has failed. Meanwhile, the buttons rely on what they have done.
  const lag = 5000;
  const failedAt = new Map();
  const runs = node => node.role && !(Date.now() - failedAt.get(node.address) < lag);

  let members = [];
  watch(snapshot => members = snapshot.members);

  addNodeButton("Stop", node => fail(node, "stop", () => "has stopped."), runs);
  addNodeButton("Pause", node => fail(node, "pause", state => `is paused for ${state.pauseSeconds} seconds.`), runs);
  addNodeButton("Start", start, node => !runs(node));

  async function fail(node, action, describe) {
    const state = await readState(node);
    if (!state)
      return tell(`${node.name} is not responding, so nothing was done.`);
    if (state.isStopped)
      return tell(`${node.name} is already stopped.`);
    const answer = await act(node, state, action);
    if (!answer?.ok)
      return tell(`${node.name} ${answer ? "was just stopped or paused by someone else." : "did not respond."}`);
    failedAt.set(node.address, Date.now());
    tell(`${node.name} ${describe(state)}`);
  }

  // A stopped node starts itself. A paused one needs another node, or the end of its pause.
  async function start(node) {
    tell(`${node.name} is starting…`);
    for (const end = Date.now() + longestStart; Date.now() < end;) {
      await wake(node);
      const state = await readState(node);
      if (state?.isStopped) {
        await act(node, state, "start");
      } else if (state) {
        failedAt.delete(node.address);
        return tell(`${node.name} is running.`);
      }
      await new Promise(resolve => setTimeout(resolve, 200));
    }
    tell(`${node.name} did not start. See its log for the cause.`);
  }

  async function wake(node) {
    for (const other of members.filter(member => member.address !== node.address && runs(member))) {
      const state = await readState(other);
      if (state && !state.isStopped && (await act(other, state, "start", { node: node.name }))?.ok)
        return;
    }
  }

  async function readState({ address }) {
    const answer = await send("/page/state", { method: "GET", address, timeout });
    return answer?.ok ? answer.json() : null;
  }

  // The turn token lets the node reject a request that waited in its socket during a pause.
  function act({ address }, { turn }, action, query) {
    return send(`/page/${action}?${new URLSearchParams({ ...query, turn })}`, { address, timeout });
  }
}
