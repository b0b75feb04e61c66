// How the page changes under its reader. Nodes are changed in place, so that the focus, a selection,
// opened details and scroll positions stay, and nothing moves while something is pressed.
"use strict";

// Makes the node `shown` equal to `fresh`, from which it takes the nodes that it lacks.
const updateInPlace = (() => {
  // What an element stands for. It is never changed into one that stands for something else.
  const kindOf = (node) => [node.nodeName, node.id, node.dataset?.host, node.dataset?.guest].join(" ");

  const described = (node) => ({
    kind: kindOf(node),
    text: node.textContent,
    // An element is worth more than the words and spaces around it.
    worth: node.nodeType === Node.ELEMENT_NODE ? 4 : 1,
  });

  const likeness = (one, other) => {
    if (one.kind !== other.kind) return 0;
    return one.text === other.text ? 3 * one.worth : one.worth;
  };

  // Maps fresh nodes to the shown ones that they continue. This is the most similar common
  // subsequence, because a node that is moved loses the focus as if it had been replaced.
  const pairUp = (shown, fresh) => {
    const [rows, columns] = [shown.map(described), fresh.map(described)];
    const best = Array.from({ length: rows.length + 1 }, () => new Uint32Array(columns.length + 1));
    for (let row = rows.length - 1; row >= 0; row--) {
      for (let column = columns.length - 1; column >= 0; column--) {
        const paired = likeness(rows[row], columns[column]) + best[row + 1][column + 1];
        best[row][column] = Math.max(paired, best[row + 1][column], best[row][column + 1]);
      }
    }

    const pairs = new Map();
    for (let row = 0, column = 0; row < rows.length && column < columns.length;) {
      const score = likeness(rows[row], columns[column]);
      if (score && best[row][column] === score + best[row + 1][column + 1]) pairs.set(fresh[column++], shown[row++]);
      else if (best[row][column] === best[row + 1][column]) row++;
      else column++;
    }
    return pairs;
  };

  // Replaces only the letters that differ, so that a selection in the rest stays.
  const updateText = (shown, text) => {
    const old = shown.data;
    const shorter = Math.min(old.length, text.length);
    let start = 0;
    while (start < shorter && old[start] === text[start]) start++;
    let end = 0;
    while (start + end < shorter && old.at(-1 - end) === text.at(-1 - end)) end++;

    // Inserting first keeps a selection that ends with the old letters around the new ones.
    const inserted = text.slice(start, text.length - end);
    shown.insertData(start, inserted);
    shown.deleteData(start + inserted.length, old.length - start - end);
  };

  // Whether details are open is up to the reader.
  const updateAttributes = (shown, fresh) => {
    for (const name of shown.getAttributeNames()) {
      if (name !== "open" && !fresh.hasAttribute(name)) shown.removeAttribute(name);
    }
    for (const { name, value } of fresh.attributes) {
      if (shown.getAttribute(name) !== value) shown.setAttribute(name, value);
    }
  };

  const updateChildren = (shown, fresh) => {
    const [present, wanted] = [[...shown.childNodes], [...fresh.childNodes]];
    const pairs = pairUp(present, wanted);
    const kept = new Set(pairs.values());
    for (const child of present) if (!kept.has(child)) child.remove();

    let next = shown.firstChild;
    for (const child of wanted) {
      if (pairs.has(child)) {
        update(next, child);
        next = next.nextSibling;
      } else {
        shown.insertBefore(child, next);
      }
    }
  };

  const update = (shown, fresh) => {
    if (shown.isEqualNode(fresh)) return;
    if (shown.nodeType !== Node.ELEMENT_NODE) return updateText(shown, fresh.data);
    updateAttributes(shown, fresh);
    updateChildren(shown, fresh);
  };

  return update;
})();

// Resolves once no mouse button or finger is down. An update may move what is being pressed, and the
// release would then miss it.
const noPress = (() => {
  // A long drag, or a release that the browser never reports, must not keep the page stale.
  const WAIT_AT_MOST_MS = 5000;
  // The click of a tap, and the second press of a double click, follow a release within this time.
  const AFTER_RELEASE_MS = 400;
  const CHECK_EVERY_MS = 50;
  let pressEnds = 0;

  const endsIn = (milliseconds) => () => { pressEnds = performance.now() + milliseconds; };
  addEventListener("pointerdown", endsIn(WAIT_AT_MOST_MS), true);
  addEventListener("pointerup", endsIn(AFTER_RELEASE_MS), true);
  addEventListener("pointercancel", endsIn(AFTER_RELEASE_MS), true);

  return async () => {
    const limit = performance.now() + WAIT_AT_MOST_MS;
    while (performance.now() < Math.min(pressEnds, limit)) {
      await new Promise((resolve) => setTimeout(resolve, CHECK_EVERY_MS));
    }
  };
})();
