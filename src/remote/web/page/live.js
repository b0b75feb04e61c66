// Live updates. The service reports the end of each turn; the page then fetches itself and replaces
// the parts that differ. Without this script the page works, but must be reloaded.
"use strict";
(() => {
  const parts = () => [...document.querySelectorAll("[data-live][id]")];
  const indicator = document.getElementById("live");
  const announcer = document.getElementById("said");
  const RECONNECT_MS = 3000;
  const FETCH_TIMEOUT_MS = 20000;
  const TYPING_MS = 300;
  const LOG_IN_FIRST = 401;
  // Each part as the service sent it, so that what the reader opens or scrolls is no difference.
  const received = new Map(parts().map((part) => [part.id, part.outerHTML]));
  let busy = false;
  let renewAgain = false;
  // Closed while the page is hidden, because browsers limit the connections to one server.
  let source = null;

  const show = (state, words) => {
    if (!indicator) return;
    indicator.hidden = false;
    indicator.dataset.state = state;
    indicator.textContent = words;
  };

  // What a control is recognised by after an update, even if its label has changed.
  const identity = (control) => {
    if (control.id) return `#${control.id}`;
    if (control.matches("summary")) return control.parentElement.id && `summary of #${control.parentElement.id}`;
    return control.getAttribute("href");
  };

  const scrollAreas = (part) => [...part.querySelectorAll("[tabindex='0']")];

  // Replaces a part of the page, and keeps its focus, opened details and scroll positions.
  const replacePart = (old, fresh) => {
    const focused = old.contains(document.activeElement) && identity(document.activeElement);
    const opened = [...old.querySelectorAll("details[open][id]")].map((details) => details.id);
    const positions = scrollAreas(old).map((area) => [area.scrollLeft, area.scrollTop]);
    const next = document.importNode(fresh, true);
    old.replaceWith(next);
    for (const id of opened) document.getElementById(id)?.setAttribute("open", "");
    scrollAreas(next).forEach((area, index) => {
      if (positions[index]) [area.scrollLeft, area.scrollTop] = positions[index];
    });
    if (focused) {
      const controls = [...next.querySelectorAll("a, button, [tabindex], summary")];
      controls.find((control) => identity(control) === focused)?.focus({ preventScroll: true });
    }
  };

  const states = () =>
    [...document.querySelectorAll("[data-host]")].map((host) =>
      `${host.dataset.host} is ${host.querySelector(".state").textContent}`);

  const renew = async () => {
    if (busy) { renewAgain = true; return; }
    busy = true;
    try {
      const signal = AbortSignal.timeout(FETCH_TIMEOUT_MS);
      const answer = await fetch(location.href, { credentials: "same-origin", signal });
      if (answer.status === LOG_IN_FIRST) { location.reload(); return; }
      if (!answer.ok) throw new Error(answer.statusText);
      const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
      const before = states();
      for (const old of parts()) {
        const now = fresh.getElementById(old.id);
        if (!now || now.outerHTML === received.get(old.id)) continue;
        received.set(old.id, now.outerHTML);
        replacePart(old, now);
      }
      const news = states().filter((state) => !before.includes(state));
      if (news.length && announcer) announcer.textContent = news.join(", ");
      document.documentElement.dataset.renewed = String(Number(document.documentElement.dataset.renewed || 0) + 1);
      show("on", "live");
    } catch (_) {
      show("off", "not live");
    }
    busy = false;
    if (renewAgain) { renewAgain = false; renew(); }
  };

  // Without a valid session, the reload shows the login.
  const recoverFromRefusal = async () => {
    try {
      const answer = await fetch("/events", { method: "HEAD", credentials: "same-origin" });
      if (answer.status === LOG_IN_FIRST) { location.reload(); return; }
    } catch (_) { /* The service does not answer; the next attempt follows. */ }
    setTimeout(follow, RECONNECT_MS);
  };

  const follow = () => {
    if (source || document.hidden) return;
    source = new EventSource("/events");
    source.addEventListener("turn", renew);
    source.addEventListener("error", () => {
      show("off", "not live");
      // The browser reconnects by itself unless the request was refused.
      if (source?.readyState !== EventSource.CLOSED) return;
      source = null;
      recoverFromRefusal();
    });
  };

  // A hidden page needs no updates; once it is visible, the first event comes at once.
  const followIfVisible = () => {
    if (!document.hidden) return follow();
    source?.close();
    source = null;
  };

  // The result of an action is shown at once, even if no events arrive.
  document.addEventListener("action-done", renew);

  // A link to a guest unfolds its details.
  const linked = document.getElementById(location.hash.slice(1));
  if (linked?.matches("details")) {
    for (let fold = linked; fold; fold = fold.parentElement.closest("details")) fold.open = true;
    linked.scrollIntoView();
  }

  if (parts().length) {
    document.addEventListener("visibilitychange", followIfVisible);
    follow();
  }
})();
