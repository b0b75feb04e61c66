// Live updates. The service reports the end of each turn; the page then fetches itself and updates
// the parts that differ. Without this script the page works, but must be reloaded.
(() => {
  const parts = () => [...document.querySelectorAll("[data-live][id]")];
  const indicator = document.getElementById("live");
  const announcer = document.getElementById("said");
  const RECONNECT_MS = 3000;
  const FETCH_TIMEOUT_MS = 20000;
  // The service ends a turn every 30 seconds, and a slow response of PVE may delay one.
  const SILENCE_MS = 75000;
  const LOG_IN_FIRST = 401;
  let busy = false;
  let renewAgain = false;
  // Closed while the page is hidden, because browsers limit the connections to one server.
  let source = null;
  // The time of the last turn. A new connection gets it again, even from a service that hangs.
  let lastTurn = null;
  let silenceTimer = null;
  let isSilent = false;

  const show = (state, words) => {
    if (!indicator) return;
    indicator.hidden = false;
    indicator.dataset.state = state;
    indicator.textContent = words;
  };

  // Details that have moved to another list are new nodes, and are opened again.
  const updatePart = (part, fresh) => {
    if (!fresh) return;
    const opened = [...part.querySelectorAll("details[open][id]")].map((details) => details.id);
    updateInPlace(part, fresh);
    for (const id of opened) document.getElementById(id)?.toggleAttribute("open", true);
  };

  // The reload shows the login. It would lose what is entered into a form, whose button leads to the
  // login anyway.
  const showLogin = () => {
    if (!document.querySelector("form.ask")) location.reload();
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
      if (answer.status === LOG_IN_FIRST) showLogin();
      if (!answer.ok) throw new Error(answer.statusText);
      const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
      await noPress();
      const before = states();
      for (const part of parts()) updatePart(part, fresh.getElementById(part.id));
      const news = states().filter((state) => !before.includes(state));
      if (news.length && announcer) announcer.textContent = news.join(", ");
      document.documentElement.dataset.renewed = String(Number(document.documentElement.dataset.renewed || 0) + 1);
      if (!isSilent) show("on", "live");
    } catch (_) {
      show("off", "not live");
    }
    busy = false;
    if (renewAgain) { renewAgain = false; renew(); }
  };

  const recoverFromRefusal = async () => {
    try {
      const answer = await fetch("/events", { method: "HEAD", credentials: "same-origin" });
      if (answer.status === LOG_IN_FIRST) showLogin();
    } catch (_) { /* The service does not answer; the next attempt follows. */ }
    setTimeout(follow, RECONNECT_MS);
  };

  const disconnect = () => {
    clearTimeout(silenceTimer);
    source?.close();
    source = null;
  };

  // A connection reports no error if the service hangs, or if its host loses power.
  const awaitTurn = () => {
    clearTimeout(silenceTimer);
    silenceTimer = setTimeout(() => {
      isSilent = true;
      show("off", "not live");
      disconnect();
      follow();
    }, SILENCE_MS);
  };

  const onTurn = ({ data: turn }) => {
    if (turn !== lastTurn) {
      lastTurn = turn;
      isSilent = false;
      awaitTurn();
    }
    renew();
  };

  const follow = () => {
    if (source || document.hidden) return;
    source = new EventSource("/events");
    awaitTurn();
    source.addEventListener("turn", onTurn);
    source.addEventListener("error", () => {
      show("off", "not live");
      // The browser reconnects by itself unless the request was refused.
      if (source?.readyState !== EventSource.CLOSED) return;
      source = null;
      recoverFromRefusal();
    });
  };

  // A hidden page needs no updates; once it is visible, the first event comes at once.
  const followIfVisible = () => (document.hidden ? disconnect() : follow());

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
