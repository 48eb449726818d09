// Refreshes pages, opens groups in place, deletes, pauses, retires, restores, copies, and changes the colours.
// The server creates all content. This script only requests a page again and applies what has changed.

import { morph } from "./morph.js";
import { confirmed, showToast } from "./dialog.js";

const REFRESH_MS = document.querySelector(".members") ? 2000 : 5000;
const PATIENCE_MS = 10000;
const CHANGE_PATIENCE_MS = 60000;
const SEARCH_PAUSE_MS = 300;

const main = document.getElementById("main");
const searchField = () => document.getElementById("q"); // not there on a first visit
let clock = Number(document.body.dataset.now) - Date.now(); // the server's, less ours

// ---- Pages as the server makes them

let tag = null;
let asked = 0;
let wanted = false;

/** Beside this page, without the password that its own address may have in it. */
const at = (address) => new URL(address, location.origin + location.pathname).href;

/** Asks for a page; null where it is the one that is shown. Rejects if there is no answer. */
async function fetched(address, known) {
  const answer = await fetch(at(address), {
    cache: "no-store",
    headers: known ? { "If-None-Match": known } : {},
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  if (answer.status === 304) return null;
  if (!(answer.headers.get("Content-Type") || "").startsWith("text/html")) {
    throw new Error(answer.status === 401 ? "Authentication required: reload the page." : `The node returned ${answer.status}.`);
  }
  const page = new DOMParser().parseFromString(await answer.text(), "text/html");
  if (!page.body.dataset.now) throw new Error(`A proxy responded instead of the node (${answer.status}).`);
  localize(page);
  return { page, tag: answer.headers.get("ETag") };
}

// ---- Applying a page, without moving the row that the user is about to use

const ROW = ".list > tbody > tr";
const held = document.getElementById("held");
let pointed = null;
let pending = null;

const rowInUse = () => (pointed?.isConnected ? pointed : main.querySelector(`${ROW}:has(:focus-visible)`));
const rowsOf = (part) => new Map([...part.querySelectorAll(`${ROW}[data-key]`)].map((row) => [row.dataset.key, row]));

function release() {
  if (!pending || rowInUse() || !unreachable.hidden) return;
  show(pending);
  refreshOpened(false);
}
for (const type of ["pointerover", "pointerout"]) {
  document.addEventListener(type, (event) => {
    const target = type === "pointerover" ? event.target : event.relatedTarget;
    pointed = event.pointerType === "mouse" ? target?.closest(ROW) : null;
    release();
  });
}
document.addEventListener("focusin", release);

/** Updates the contents of a list's rows, if updating the list would add, remove or move one. Returns whether it would. */
function updateInPlace(list, made) {
  const [shown, coming] = [rowsOf(list), rowsOf(made)];
  if (String([...shown.keys()]) === String([...coming.keys()])) return false;
  for (const [key, row] of shown) {
    if (coming.has(key)) morph(row, coming.get(key));
    else row.classList.add("gone"); // its state is no longer known
  }
  return true;
}

/** Applies a page from the server. In the list that contains the anchor, no row comes, goes or changes its place. */
function show(made, anchor = null) {
  const top = anchor?.getBoundingClientRect().top;
  const shown = rowsOf(document);
  document.title = made.title;
  for (const part of ["#health", "#notices", ".bar nav", ".standing .node"]) morph(document.querySelector(part), made.querySelector(part));
  for (const row of shown.values()) row.classList.remove("gone");
  pending = null;
  morph(main, made.getElementById("main"), (old, coming) => {
    const isHeld = old === anchor?.parentElement && updateInPlace(old, coming);
    if (isHeld) pending = made;
    return isHeld;
  });
  held.hidden = !pending;
  for (const [key, row] of rowsOf(document)) row.classList.toggle("new", shown.size > 0 && !shown.has(key));
  placeOpened();
  prepare(document);
  if (anchor?.isConnected) scrollBy(0, anchor.getBoundingClientRect().top - top);
}

/**
 * Requests the page again, and returns whether the node has answered.
 * `isWanted` means that the user has caused a change and waits for it, so rows may move.
 */
async function refresh(isWanted = false) {
  const mine = ++asked;
  wanted ||= isWanted;
  try {
    const answer = await fetched(location.search || "?", wanted || !unreachable.hidden ? null : tag);
    if (mine !== asked) return true; // a newer request is under way
    unreachable.hidden = true;
    document.body.classList.remove("lost");
    if (answer) {
      tag = answer.tag;
      clock = Number(answer.page.body.dataset.now) - Date.now();
      show(answer.page, wanted ? null : rowInUse());
      wanted = false;
    }
    release(); // an update can take the focus from a row without any event
    await refreshOpened(Boolean(answer));
    return true;
  } catch (failure) {
    if (mine === asked && unreachable.hidden) showLost(failure);
    return false;
  }
}

const unreachable = document.getElementById("unreachable");

function showLost(failure) {
  const node = document.querySelector(".standing .node .mono").textContent;
  const others = [...document.querySelectorAll("#health .online a[href]")].filter((link) => link.textContent !== node);
  unreachable.replaceChildren(
    `Connection to ${node} lost at ${new Date().toLocaleTimeString("en-GB")}. ${words(failure)} Showing the last known data.`,
    ...others.flatMap((link, i) => [i === 0 ? " Try " : " or ", link.cloneNode(true)]),
    others.length > 0 ? "." : "",
  );
  unreachable.hidden = false;
  document.body.classList.add("lost");
  document.title = `Disconnected · ${document.title}`;
}

const words = (failure) =>
  failure.name === "TimeoutError" ? `The request took longer than ${PATIENCE_MS / 1000} s.` :
  failure instanceof TypeError ? "The node cannot be reached." : String(failure.message);

// ---- Refreshing by itself

const refreshing = document.getElementById("refresh");
refreshing.checked = localStorage.getItem("quorumgate-refresh") !== "off";
refreshing.addEventListener("change", () => localStorage.setItem("quorumgate-refresh", refreshing.checked ? "on" : "off"));

async function keepRefreshing() {
  const isBusy = document.hidden || document.querySelector("dialog[open]");
  if (refreshing.checked && !isBusy) await refresh();
  setTimeout(keepRefreshing, REFRESH_MS);
}
setTimeout(keepRefreshing, REFRESH_MS);
document.addEventListener("visibilitychange", () => {
  if (!document.hidden && refreshing.checked) refresh();
});

/** The words of the server, for as long as no page comes. */
function span(seconds) {
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86400).toLocaleString("en-US")} d`;
}
function ago(seconds, mayBeAhead) {
  if (mayBeAhead && seconds < 0) return `in ${span(-seconds)}`;
  return seconds < 1 ? "just now" : `${span(seconds)} ago`;
}
setInterval(() => {
  for (const time of document.querySelectorAll("time.ago")) {
    const text = ago(Math.trunc((Date.now() + clock - Date.parse(time.dateTime)) / 1000), time.classList.contains("ahead"));
    if (time.textContent !== text) time.textContent = text;
  }
}, 1000);

// ---- Local time, which only the browser knows

const LOCAL = new Intl.DateTimeFormat("en-GB", {
  weekday: "short", day: "2-digit", month: "short", hour: "2-digit", minute: "2-digit", second: "2-digit",
});

function local(text) {
  const time = new Date(text);
  const part = Object.fromEntries(LOCAL.formatToParts(time).map(({ type, value }) => [type, value]));
  const year = time.getFullYear() === new Date().getFullYear() ? "" : ` ${time.getFullYear()}`;
  return `${part.weekday} ${part.day} ${part.month}${year}, ${part.hour}:${part.minute}:${part.second}`;
}

/** Runs before a page is applied, so that equal times are not touched. */
function localize(page) {
  for (const time of page.querySelectorAll("time.local")) time.textContent = local(time.dateTime);
  for (const title of page.querySelectorAll(".strip title")) title.textContent = title.textContent.replace(/^\S+Z/, local);
  for (const zone of page.querySelectorAll("[data-zone]")) zone.textContent = LOCAL.resolvedOptions().timeZone;
}

// A cell that is cut shows its whole text under the pointer.
document.addEventListener("pointerover", (event) => {
  const cell = event.target.closest(".job-name, .team, .lines > tbody > tr > *");
  if (cell && (cell.scrollWidth > cell.clientWidth || cell.scrollHeight > cell.clientHeight)) cell.title = shownText(cell);
});

// ---- Searching while it is typed

const heard = document.getElementById("heard"); // what was found, for screen readers
let typing;
document.addEventListener("input", (event) => {
  if (event.target.id !== "q") return;
  clearTimeout(typing);
  typing = setTimeout(searchNow, SEARCH_PAUSE_MS);
});

function searchNow() {
  const typed = searchField()?.value.trim();
  const parameters = new URLSearchParams(location.search);
  for (const name of ["cursor", "offset", "rule"]) parameters.delete(name);
  if (typed) parameters.set("q", typed);
  else parameters.delete("q");
  history.replaceState(null, "", `?${parameters}`);
  refresh(true).then(() => {
    heard.textContent = main.querySelector(".found p")?.innerText ?? "";
  });
}

document.addEventListener("keydown", (event) => {
  const isTyping = event.target.matches("input, textarea, select") || event.ctrlKey || event.metaKey || event.altKey;
  if (event.key === "/" && searchField() && !isTyping) {
    event.preventDefault();
    searchField().focus();
    searchField().select();
  }
});

// ---- Groups that are opened in the list; they stay so for as long as the tab is there

const OPENED_MAX = 100;
const OPENED_KEY = `quorumgate-opened ${location.pathname}`;
// By key of the group: the row of what is shown, the tag of that, and which parts of it are unfolded; null for those that the server unfolds.
const opened = new Map();
const groupRow = (key) => main.querySelector(`tr.group[data-key="${CSS.escape(key)}"]`);
const remember = () =>
  sessionStorage.setItem(OPENED_KEY, JSON.stringify([...opened].slice(-OPENED_MAX).map(([key, { parts }]) => [key, parts])));

/** The keys from the opened group down to this part. */
function path(part) {
  const keys = [];
  for (let each = part; !each.matches(".opening"); each = each.parentElement) {
    if (each.dataset.key !== undefined) keys.unshift(each.dataset.key);
  }
  return keys.join("\n");
}

document.addEventListener("toggle", (event) => {
  const place = event.target.closest(".opening");
  for (const shown of opened.values()) {
    if (shown.place === place) shown.parts = [...place.querySelectorAll("details[open]")].map(path);
  }
  remember();
}, true);

/** Opens a group, now or when it comes into the list. */
async function open(key, parts = null) {
  const place = document.createElement("tr");
  place.className = "opening";
  place.dataset.own = "";
  place.insertCell().innerHTML = '<p class="muted">…</p>';
  opened.set(key, { place, tag: null, parts });
  placeOpened();
  remember();
  await refreshOne(key);
}

function close(key) {
  opened.get(key)?.place.remove();
  opened.delete(key);
  remember();
  placeOpened();
}

/** Each stands behind its group, and goes when that is not in the list any more. */
function placeOpened() {
  for (const row of main.querySelectorAll("tr.group")) {
    const shown = opened.get(row.dataset.key);
    row.classList.toggle("open", Boolean(shown));
    row.querySelector("[data-open]")?.setAttribute("aria-expanded", String(Boolean(shown)));
    if (shown && row.nextElementSibling !== shown.place) {
      shown.place.cells[0].colSpan = row.cells.length;
      row.after(shown.place);
    }
  }
  for (const [key, shown] of opened) if (!groupRow(key)) shown.place.remove();
}

async function refreshOne(key) {
  const row = groupRow(key);
  const shown = opened.get(key);
  if (!row || !shown) return;
  const cell = shown.place.cells[0];
  try {
    const answer = await fetched(row.querySelector("a.details").getAttribute("href"), shown.tag);
    if (!answer) return;
    shown.tag = answer.tag;
    const made = answer.page.getElementById("opened");
    if (!made) return cell.replaceChildren(answer.page.querySelector(".empty") || "");
    made.removeAttribute("id");
    if (cell.firstElementChild?.classList.contains("opened")) morph(cell.firstElementChild, made);
    else {
      cell.replaceChildren(document.importNode(made, true));
      for (const part of shown.parts ? cell.querySelectorAll("details") : []) part.open = shown.parts.includes(path(part));
    }
    prepare(cell);
  } catch (failure) {
    shown.tag = null; // so that it is asked for again, whatever else has changed; what is shown stays
    if (!cell.querySelector(".opened")) cell.textContent = `Could not be opened: ${words(failure)}`;
  }
}

const refreshOpened = (hasChanged) =>
  Promise.all([...opened].filter(([, shown]) => hasChanged || !shown.tag).map(([key]) => refreshOne(key)));

// ---- Deleting and restoring

/** Sends a change, shows its effect, and returns the answer. `done` is "deleted", "paused", "resumed", "retired" or "restored". */
async function change(method, address, done) {
  // Without a leader, the node would hold the request until it times out. Any page shows that at once, and this one needs no admin right.
  const { page } = await fetched("docs").catch((failure) => {
    throw new Error(`Not ${done}. ${words(failure)}`);
  });
  if (page.getElementById("health")?.dataset.leader === "no") {
    throw new Error(`Not ${done}: the cluster has no leader right now. Try again.`);
  }
  const answer = await fetch(at(address), { method, signal: AbortSignal.timeout(CHANGE_PATIENCE_MS) }).catch(() => {
    throw new Error(`No response. The data may or may not have been ${done}; check the page before you try again.`);
  });
  const body = await answer.json().catch(() => ({}));
  if (!answer.ok) throw Object.assign(new Error(body.detail || `The node rejected the request (${answer.status}).`), { matching: body.matching });
  await refresh(true);
  return body;
}

const groups = (count) => `${count.toLocaleString("en-US")} ${count === 1 ? "group" : "groups"}`;
const series = (count) => `${count.toLocaleString("en-US")} series`;
const groupsAndSeries = (ofGroups, ofSeries) =>
  [ofGroups || !ofSeries ? groups(ofGroups) : "", ofSeries ? series(ofSeries) : ""].filter(Boolean).join(" and ");
const shownText = (element) => element.textContent.replace(/\s+/g, " ").trim();
const undo = ({ deleted, not_restorable: lost = 0 }, counted = groups) => [
  lost ? ` The trash had no space for ${counted(lost)}.` : "",
  lost < deleted ? Object.assign(document.createElement("a"), { href: "trash", textContent: "Undo…" }) : "",
];
const searchIn = (address) => new URL(at(address)).searchParams.get("search");

const RUNS_REMAIN = "Deleting does not clear a failed run or stop monitoring. For that, use Retire on the job page.";

// Some dialogs wait for a dry run. Only the user's latest request may open one.
let dryRuns = 0;

function deleteOne(button) {
  const row = button.closest("tr.group, .title");
  const address = `api/v2/groups${button.dataset.delete}`;
  const subject = shownText(row.querySelector(".labels"));
  const text = `Its metrics disappear from the next scrape. The group is recreated if the job pushes again. ${RUNS_REMAIN}`;
  confirmed(() => ({ action: "Delete this group", subject, text }), async () => {
    const result = await change("DELETE", address, "deleted");
    close(row.dataset.key);
    return result.deleted ? ["The group was deleted.", ...undo(result)] : ["The group was already deleted."];
  });
}

function deleteAll(button) {
  const address = button.dataset.deleteAll;
  let count = Number(button.dataset.count);
  const question = () => ({
    action: `Delete ${groups(count)}`,
    subject: searchIn(address) || "All groups of this gateway",
    text: `All groups that match are deleted at once. If the number of matches has changed in the meantime, nothing is deleted. ${RUNS_REMAIN}`,
    count,
  });
  confirmed(question, async () => {
    try {
      const result = await change("DELETE", `${address}&expected_count=${count}`, "deleted");
      return [`${groups(result.deleted)} deleted.`, ...undo(result)];
    } catch (failure) {
      count = failure.matching ?? count;
      throw failure;
    }
  });
}

async function retire(button) {
  const address = button.dataset.retire ?? button.dataset.retireHost;
  const parameters = new URL(at(address)).searchParams;
  const what = parameters.has("match") ? "host" : parameters.has("check") ? "check" : "job";
  const subject = parameters.get("match") ?? parameters.get("check") ?? parameters.get("job");
  const text = "Its groups, runs and settings move to the trash, and its alerts resolve. It reappears if it reports another run, and remains listed if a rule expects it.";
  // One check can stand for many groups. If the dry run gets no answer, the real request shows why.
  const mine = ++dryRuns;
  const answer = await fetch(at(`${address}&dry_run=true`), { method: "POST", signal: AbortSignal.timeout(CHANGE_PATIENCE_MS) }).catch(() => null);
  const { matching = 0, groups: found = [], warnings: foreseen = [], detail } = (await answer?.json().catch(() => null)) ?? {};
  if (mine !== dryRuns) return;
  if (detail && answer.status < 500) {
    showToast(`Not retired: ${detail}`);
    return refresh(true);
  }
  const jobs = what === "host" ? `, in these jobs: ${[...new Set(found.map(({ labels }) => labels.job))].join(", ")}${found.length < matching ? " and others" : ""}` : "";
  const question = { action: `Retire this ${what}`, subject, text: [matching ? `It has ${groups(matching)}${jobs}.` : "", text, ...foreseen].join(" ") };
  confirmed(() => question, async () => {
    const result = await change("POST", what === "host" && matching ? `${address}&expected_count=${matching}` : address, "retired");
    const warnings = (result.warnings ?? []).map((warning) => ` Warning: ${warning.replace(/\.?$/, ".")}`);
    const [lost, toTrash] = undo(result);
    return [`The ${what} was retired.`, ...warnings, lost, result.deletion ? undoButton(result.deletion) : toTrash];
  });
}

function pause(button) {
  const address = button.dataset.pause;
  const parameters = new URL(at(address)).searchParams;
  const what = parameters.has("check") ? "check" : "job";
  const question = {
    action: `Pause this ${what}`,
    subject: parameters.get("check") ?? parameters.get("job"),
    text: "It does not alert, but its runs are still recorded. Afterwards, it is due at its next scheduled time, and a failure that no run has cleared alerts.",
    fields: [{ name: "for", label: "Duration, such as 90m, 12h or 3d", value: "1d" }, { name: "note", label: "Note (optional)", value: "" }],
  };
  confirmed(() => question, async (values) => {
    await change("POST", `${address}&${new URLSearchParams(values)}`, "paused");
    return [`The ${what} was paused.`];
  });
}

function resume(button) {
  change("POST", button.dataset.resume, "resumed").then(() => showToast("The pause has ended."), (failure) => showToast(failure.message));
}

function undoButton(deletion) {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: "Undo" });
  button.dataset.restore = `api/v2/trash/restore?deletion=${deletion}`;
  return button;
}

const SERIES_RETURN = "The rest of the group is kept. A series is recreated if it is pushed again, and a total then starts from zero.";
const seriesAddress = (part, match) => `api/v2/series${part.closest(".opened").dataset.path}?match=${encodeURIComponent(match)}`;

async function deleteSeries(address) {
  const result = await change("DELETE", address, "deleted");
  return [`${series(result.deleted)} deleted.`, ...undo(result, series)];
}

function deleteMetric(button) {
  const address = seriesAddress(button, button.dataset.deleteMetric);
  const subject = shownText(button.closest(".family").querySelector(".name"));
  confirmed(() => ({ action: "Delete this metric", subject, text: SERIES_RETURN }), () => deleteSeries(address));
}

function deleteOneSeries(button) {
  const address = `${seriesAddress(button, button.dataset.deleteSeries)}&exact=true`;
  const subject = `${shownText(button.closest(".family").querySelector(".name"))} ${shownText(button.closest("tr").cells[0])}`;
  confirmed(() => ({ action: "Delete this series", subject, text: SERIES_RETURN }), () => deleteSeries(address));
}

async function deleteMatchingSeries(form) {
  const subject = form.elements.match.value;
  const address = seriesAddress(form, subject);
  const mine = ++dryRuns;
  let { matching: count } = await change("DELETE", `${address}&dry_run=true`, "deleted");
  if (mine !== dryRuns) return;
  if (count === 0) return showToast("No series of this group match.");
  const text = `${SERIES_RETURN} If the number of matches has changed in the meantime, nothing is deleted.`;
  confirmed(() => ({ action: `Delete ${series(count)}`, subject, text, count }), () =>
    deleteSeries(`${address}&expected_count=${count}`).catch((failure) => {
      count = failure.matching ?? count;
      throw failure;
    }));
}

document.addEventListener("submit", (event) => {
  if (!event.target.hasAttribute("data-delete-matching")) return;
  event.preventDefault();
  deleteMatchingSeries(event.target).catch((failure) => showToast(failure.message));
});

async function restore(address) {
  const result = await change("POST", address, "restored");
  const { restored, skipped, reason } = result;
  // The trash does not list the groups that were pushed again, so they are news only within one deletion.
  const newer = new URL(at(address)).searchParams.has("deletion") ? result.pushed_again : 0;
  return [
    `${groupsAndSeries(restored, result.series_restored)} restored.`,
    newer || result.series_pushed_again ? ` ${groupsAndSeries(newer, result.series_pushed_again)} already had a newer push.` : "",
    skipped ? ` ${groups(skipped)} skipped. ${reason}` : "",
    result.series_skipped ? ` ${series(result.series_skipped)} skipped: ${result.series_reason}` : "",
    result.warning ? ` Warning: ${result.warning}.` : "",
  ];
}

async function restoreOne(button) {
  button.disabled = true;
  showToast(...(await restore(button.dataset.restore).catch((failure) => [failure.message])));
  button.disabled = false;
  (button.isConnected ? button : main).focus({ preventScroll: true });
}

function restoreAll(button) {
  const address = button.dataset.restoreAll;
  const question = {
    action: `Restore ${groupsAndSeries(Number(button.dataset.count), Number(button.dataset.series))}`,
    subject: searchIn(address) || "All groups in the trash",
    text: `This includes groups that jobs have deleted themselves.${button.dataset.warning ? ` Warning: ${button.dataset.warning}.` : ""}`,
  };
  confirmed(() => question, () => restore(address));
}

// ---- Copying

async function copy(button) {
  const code = button.parentElement.querySelector("pre");
  try {
    if (!navigator.clipboard) throw new Error("the browser allows this only on secure connections");
    await navigator.clipboard.writeText(code.textContent);
    showToast("Copied.");
  } catch {
    getSelection().selectAllChildren(code);
    showToast(document.execCommand("copy") ? "Copied." : "Selected: press Ctrl+C to copy.");
  }
}

// ---- Colours

document.getElementById("theme").addEventListener("click", () => {
  const root = document.documentElement;
  const isDark = root.dataset.theme === "auto" ? matchMedia("(prefers-color-scheme: dark)").matches : root.dataset.theme === "dark";
  root.dataset.theme = isDark ? "light" : "dark";
  // The server writes it into the page, so that no other colours flash up first.
  const folder = new URL(at(".")).pathname;
  document.cookie = `quorumgate-theme=${root.dataset.theme}; path=${folder}; max-age=31536000; SameSite=Lax`;
  tag = null;
});

// ---- Beginning

document.addEventListener("click", (event) => {
  const button = event.target.closest("button");
  if (!button) return;
  const row = button.closest("tr.group");
  if (button.hasAttribute("data-open")) opened.has(row.dataset.key) ? close(row.dataset.key) : open(row.dataset.key);
  else if (event.detail > 1) return; // by the second click of a double click, another row may be under the pointer
  else if (button.hasAttribute("data-delete")) deleteOne(button);
  else if (button.hasAttribute("data-delete-all")) deleteAll(button);
  else if (button.hasAttribute("data-delete-metric")) deleteMetric(button);
  else if (button.hasAttribute("data-delete-series")) deleteOneSeries(button);
  else if (button.hasAttribute("data-retire") || button.hasAttribute("data-retire-host")) retire(button);
  else if (button.hasAttribute("data-pause")) pause(button);
  else if (button.hasAttribute("data-resume")) resume(button);
  else if (button.hasAttribute("data-restore")) restoreOne(button);
  else if (button.hasAttribute("data-restore-all")) restoreAll(button);
  else if (button.hasAttribute("data-copy")) copy(button);
});

/** The pieces by which lines to copy say where a node is; the same ones in the same order for each address. */
function pieces(base) {
  const [, scheme, host, path] = /^(\w+):\/\/([^/]*)(.*)$/.exec(base);
  const java = scheme === "https" ? ".scheme(Scheme.HTTPS)" : "";
  return [base, `.address("${host}${path}")${java}`, `scheme: ${scheme}\n`, `metrics_path: ${path}/`, `targets: ["${host}"]`];
}

/** A text with what it says of one address said of another. */
function moved(text, from, to) {
  const there = pieces(to);
  return pieces(from).reduce((result, piece, i) => result.replaceAll(piece, () => there[i]), text);
}

/** Shows what needs a script, and says where this node really is: a proxy may have put it elsewhere than it knows. */
function prepare(part) {
  for (const element of part.querySelectorAll("[data-script]")) element.hidden = false;
  const here = at(".").replace(/\/$/, "");
  for (const code of part.querySelectorAll("[data-base]:not([data-base=''])")) {
    const text = code.dataset.text ?? (code.dataset.text = code.textContent);
    const there = moved(text, code.dataset.base, here);
    if (code.textContent !== there) code.textContent = there;
  }
}

localize(document);
prepare(document);
for (const [key, parts] of JSON.parse(sessionStorage.getItem(OPENED_KEY) || "[]")) open(key, parts);
document.documentElement.dataset.ready = "";
