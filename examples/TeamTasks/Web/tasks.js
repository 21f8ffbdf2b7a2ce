// Adds a panel to the dashboard, in which a member of the team adds and completes tasks. It registers new users.
export default function ({ addPanel, element, send, tell, watch }) {
  const field = (label, properties) => {
    const input = element("input", { required: true, ...properties });
    return [input, element("label", {}, label, input)];
  };
  const [email, emailLabel] = field("E-mail", { type: "email", value: "ann@example.com", autocomplete: "username" });
  const [password, passwordLabel] =
    field("Password", { type: "password", value: "Secret-4-all", autocomplete: "current-password" });
  const [title, titleLabel] = field("Task", { value: "Buy milk", maxLength: 100 });
  const add = element("button", { className: "main" }, "Add the task");
  const show = element("button", { type: "button" }, "Show the tasks");
  const tasks = element("ul", { className: "rows", ariaLive: "polite" });
  let loggedIn = "";
  let shown = "";

  const buttons = element("div", { className: "buttons" }, add, show);
  const form = element("form", {}, emailLabel, passwordLabel, titleLabel, buttons);
  form.onsubmit = event => {
    event.preventDefault();
    change(add, "/tasks", { title: title.value });
  };
  show.onclick = async () => await logIn() && showTasks();

  async function logIn() {
    if (loggedIn === email.value)
      return true;
    const user = { email: email.value, password: password.value };
    await send("/register", { body: user }); // This changes nothing for a user who exists.
    const login = await send("/login?useCookies=true", { body: user });
    loggedIn = login?.ok ? email.value : "";
    if (!loggedIn)
      tell("The login failed. Check the e-mail and the password.");
    return login?.ok;
  }

  async function change(button, path, body = {}) {
    button.disabled = true;
    if (await logIn()) {
      const answer = await send(path, { body });
      if (!answer?.ok)
        tell((await answer?.json())?.detail ?? "The node did not answer.");
      await showTasks();
    }
    button.disabled = false;
  }

  async function showTasks() {
    const answer = loggedIn && await send("/tasks", { method: "GET" });
    const newest = answer?.ok ? await answer.text() : shown;
    if (newest === shown)
      return; // The buttons keep the focus.
    shown = newest;
    tasks.replaceChildren(...JSON.parse(newest).slice(0, 5).map(createTask));
  }

  function createTask({ id, title, createdBy, completedBy }) {
    const state = completedBy ? `completed by ${completedBy}` : `added by ${createdBy}`;
    const complete = element("button", { type: "button", ariaLabel: `Complete ${title}` }, "Complete");
    complete.onclick = () => change(complete, `/tasks/${id}/complete`);
    return element("li", {}, title, element("span", {}, state), ...completedBy ? [] : [complete]);
  }

  addPanel("Team tasks", form, tasks);
  watch(showTasks);
}
