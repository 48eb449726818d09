/**
 * Updates `old` to match `made` with as few changes as possible. Open rows, the focus, selections and typed text are kept.
 * `intercept` gets each pair of elements first, and returns true if it has done the update itself.
 */
export function morph(old, made, intercept = () => false) {
  if (intercept(old, made)) return;
  for (const { name } of [...old.attributes]) {
    if (!made.hasAttribute(name) && !isOurs(old, name)) old.removeAttribute(name);
  }
  for (const { name, value } of [...made.attributes]) {
    if (!isOurs(old, name) && old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  let next = old.firstChild;
  for (const child of [...made.childNodes]) {
    if (child.nodeType === Node.ELEMENT_NODE && child.hasAttribute("data-own")) continue;
    while (next && isOwn(next)) next = next.nextSibling;
    const same = counterpart(next, child, old);
    if (!same) {
      old.insertBefore(document.importNode(child, true), next);
    } else {
      if (same === next) next = next.nextSibling;
      else old.insertBefore(same, next);
      if (child.nodeType === Node.ELEMENT_NODE) morph(same, child, intercept);
      else if (same.nodeValue !== child.nodeValue) same.nodeValue = child.nodeValue;
    }
  }
  while (next) {
    const rest = next;
    next = next.nextSibling;
    if (!isOwn(rest)) rest.remove();
  }
}

/** What the page itself has made, or the user. */
const isOwn = (node) => node.nodeType === Node.ELEMENT_NODE && node.hasAttribute("data-own");
const isOurs = (element, name) =>
  (name === "open" && element.localName === "details") ||
  (name === "aria-expanded" && element.localName === "button") ||
  (name === "class" && element.localName === "tr") ||
  (name === "hidden" && element.hasAttribute("data-script")) ||
  (element.id === "q" && name === "value");

function counterpart(next, child, parent) {
  const key = child.dataset?.key;
  if (key !== undefined) {
    return [...parent.children].find((each) => each.dataset.key === key && each.localName === child.localName && !isOwn(each));
  }
  return next && next.nodeName === child.nodeName && next.dataset?.key === undefined ? next : null;
}
