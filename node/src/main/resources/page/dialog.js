// Questions before a change, and short messages after it.

const TOAST_MS = 15000;

const toast = document.getElementById("toast");
let toastTimer;

/** Shows texts and elements for a while. */
export function showToast(...parts) {
  clearTimeout(toastTimer);
  toast.replaceChildren(...parts);
  toastTimer = setTimeout(() => toast.replaceChildren(), TOAST_MS);
}

/**
 * Asks for a confirmation, and then calls `act`. If that rejects, the dialog shows why and asks again.
 * `question` returns the current texts, and in `count` a number that the user must type, if any.
 * Its optional `fields` are text inputs, whose values `act` receives.
 */
export function confirmed(question, act) {
  if (document.querySelector("dialog[open]")) return;
  const dialog = document.createElement("dialog");
  dialog.dataset.own = "";
  dialog.setAttribute("aria-labelledby", "ask-title");
  dialog.setAttribute("aria-describedby", "ask-subject ask-text");
  dialog.innerHTML = `<form method="dialog"><h2 id="ask-title"></h2><p class="subject" id="ask-subject"></p><p class="text" id="ask-text"></p>
    <label><span></span><input type="text" inputmode="numeric" autocomplete="off"></label>
    <p class="mistake" role="alert"></p>
    <p class="choices"><button type="button" value="no">Cancel</button><button type="submit" class="danger sure"></button></p></form>`;
  const part = (selector) => dialog.querySelector(selector);
  const input = part("input");
  const sure = part(".sure");
  const fields = (question().fields ?? []).map(({ name, label, value }) => {
    const field = Object.assign(document.createElement("input"), { type: "text", name, value, autocomplete: "off" });
    const caption = Object.assign(document.createElement("label"), { textContent: label });
    caption.append(field);
    part(".mistake").before(caption);
    return field;
  });
  sure.classList.toggle("danger", !fields.length);
  const ask = () => {
    const { action, subject, text, count } = question();
    part("h2").textContent = `${action}?`;
    part(".subject").textContent = subject;
    part(".text").textContent = text;
    sure.textContent = action;
    part("label").hidden = count === undefined;
    part("label span").textContent = `Type ${count} to confirm`;
    input.value = "";
    input.oninput = () => (sure.disabled = count !== undefined && input.value.trim() !== String(count));
    input.oninput();
    (fields[0] ?? (count === undefined ? part('[value="no"]') : input)).focus();
  };
  // The dialog may open under the pointer, between the two clicks of a double click.
  dialog.addEventListener("click", (event) => {
    if (event.detail <= 1) return;
    event.preventDefault();
    event.stopPropagation();
  }, true);
  part('[value="no"]').onclick = () => dialog.close();
  part("form").onsubmit = async (event) => {
    event.preventDefault();
    sure.disabled = true;
    part(".mistake").textContent = "";
    try {
      const message = await act(new FormData(part("form")));
      dialog.close();
      showToast(...message);
    } catch (failure) {
      if (!dialog.open) return showToast(failure.message);
      part(".mistake").textContent = failure.message;
      ask();
    }
  };
  const before = document.activeElement;
  dialog.onclose = () => {
    dialog.remove();
    (before?.isConnected ? before : document.getElementById("main")).focus({ preventScroll: true });
  };
  document.body.append(dialog);
  dialog.showModal();
  ask();
}
