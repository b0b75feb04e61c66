// Actions. The page of an action is fetched and shown in a dialog, and its preview follows what is
// typed. The service checks the form as it does without this script.
(() => {
  const TYPING_MS = 300;
  const DAY_MS = 24 * 3600 * 1000;
  const LOG_IN_FIRST = 401;

  const parsed = async (response) => new DOMParser().parseFromString(await response.text(), "text/html");
  const element = (name, properties) => Object.assign(document.createElement(name), properties);
  const isPlainClick = (event) => !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);

  // The fields are in the time zone of the policy, not the browser's, so they are read as UTC.
  const clockTime = (text) => Date.parse(`${text}Z`);

  // Moves a proposed end with the start. An end that the user has typed never moves: a start that is
  // being typed passes through values that nobody means.
  // The end of a booking is one field. Any other is a time with an optional `day`.
  const letEndFollowStart = ({ from, until, until_day: day, end_typed: isEndTyped }) => {
    if (!from || !until) return;
    let start = clockTime(from.value);
    for (const field of [until, day]) field?.addEventListener("input", () => { isEndTyped.value = "true"; });

    const end = () => {
      if (!day) return clockTime(until.value);
      if (day.value) return clockTime(`${day.value}T${until.value || "00:00"}`);
      const sameDay = start - start % DAY_MS + clockTime(`1970-01-01T${until.value}`);
      return sameDay > start ? sameDay : sameDay + DAY_MS;
    };

    from.addEventListener("input", () => {
      const newStart = clockTime(from.value);
      // While a year is being typed, it is incomplete or lies in the first centuries.
      if (!(newStart > 0)) return;
      const length = end() - start;
      start = newStart;
      if (isEndTyped.value === "true" || !(length > 0)) return;

      const newEnd = new Date(newStart + length).toISOString().slice(0, "2026-01-31T23:00".length);
      const [newDay, newTime] = newEnd.split("T");
      until.value = day ? newTime : newEnd;
      if (day?.value) day.value = newDay;
    });
  };

  // Replaces the preview by a note. Its hidden fields stay, so the service knows what was last shown.
  const replacePreview = (form, textContent) => {
    const effects = form.querySelector("#effects");
    effects.replaceChildren(element("p", { className: "note bad", textContent }), ...effects.querySelectorAll("input"));
  };

  // The preview follows what is entered, so that one press confirms what is shown.
  const letPreviewFollow = (form, address) => {
    const fields = [...form.querySelectorAll("#from, #until, #until-day")];
    let lastEdit = 0;
    const preview = async (edit) => {
      if (edit !== lastEdit) return;
      const edited = new URL(address);
      for (const field of fields) edited.searchParams.set(field.name, field.value);
      try {
        const fresh = (await parsed(await fetch(edited))).getElementById("effects");
        await noPress();
        if (fresh && edit === lastEdit) updateInPlace(form.querySelector("#effects"), fresh);
      } catch (_) {
        if (edit === lastEdit) replacePreview(form, "spot does not respond, so there is no preview for these times yet.");
      }
    };
    for (const field of fields) field.addEventListener("input", () => setTimeout(preview, TYPING_MS, ++lastEdit));
  };

  // `address` is where the form came from, and `load` replaces it by that of another address.
  const prepareForm = (form, address, load) => {
    letEndFollowStart(form.elements);
    letPreviewFollow(form, address);

    // Each duration is a link to another form. Its address takes along what has been typed so far.
    for (const link of form.querySelectorAll(".lengths a")) {
      link.href = new URL(link.getAttribute("href"), address);
      link.addEventListener("click", (event) => {
        if (!isPlainClick(event)) return;
        event.preventDefault();
        const chosen = new URL(link.href);
        for (const field of form.querySelectorAll("#from, #because")) chosen.searchParams.set(field.name, field.value);
        load(chosen);
      });
    }

    // A typed end replaces the choice above it.
    for (const field of form.querySelectorAll("#until, #until-day")) {
      field.addEventListener("input", () => form.querySelector(".lengths [aria-current]")?.removeAttribute("aria-current"));
    }
  };

  const formOfPage = document.querySelector("form.ask");
  if (formOfPage) return prepareForm(formOfPage, location.href, (address) => location.assign(address));

  // Without a session, an action leads to the login and from there to its page.
  if (!window.HTMLDialogElement || !document.querySelector("form[action='/logout']")) return;

  const dialog = document.body.appendChild(element("dialog"));
  dialog.setAttribute("aria-labelledby", "dialog-title");
  // Only the response to the latest request is shown.
  let lastRequest = 0;
  // The link that opened the dialog. It gets the focus back, also if its label has changed meanwhile.
  let opener = null;

  const show = (title, ...content) => {
    const heading = element("h2", { id: "dialog-title", textContent: title, tabIndex: -1 });
    dialog.replaceChildren(heading, ...content);
    if (!dialog.open) dialog.showModal();
    heading.focus();
  };

  const showMessage = (title, ...content) =>
    show(title, ...content, element("button", { className: "back", textContent: "Close" }));

  // Shows the form of an action, or the refusal that came in its place.
  const showPage = (page, address) => {
    const title = page.querySelector("h1").textContent;
    const form = page.querySelector("form.ask");
    if (!form) return showMessage(title, ...page.querySelectorAll("h1 + p"));

    show(title, form);
    prepareForm(form, address, load);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      submit(form, address);
    });
  };

  const disableButton = () => dialog.querySelector("button.primary")?.setAttribute("disabled", "");

  const load = async (address) => {
    const request = ++lastRequest;
    const isWanted = () => request === lastRequest && dialog.open;
    if (dialog.open) disableButton(); else showMessage("Loading the preview…");
    try {
      const response = await fetch(address);
      const page = await parsed(response);
      if (!isWanted()) return;
      if (response.status === LOG_IN_FIRST) location.assign(address); else showPage(page, response.url);
    } catch (_) {
      if (isWanted()) showMessage("spot does not respond.", "Nothing was done. Try again in a moment.");
    }
  };

  // A failure is shown even if the dialog was closed meanwhile.
  const submit = async (form, address) => {
    const request = ++lastRequest;
    disableButton();
    try {
      const body = new URLSearchParams(new FormData(form));
      const response = await fetch(address, { method: "POST", body });
      // The login leads to an address that has what was entered.
      if (response.status === LOG_IN_FIRST) return location.assign((await parsed(response)).querySelector("[name=to]").value);
      if (!response.redirected) return showPage(await parsed(response), address);

      if (request === lastRequest) dialog.close();
      document.dispatchEvent(new Event("action-done"));
    } catch (_) {
      const [title, advice] = ["spot did not respond.", "History shows whether it has received your command."];
      if (!form.isConnected) return showMessage(title, advice);

      // The form keeps what was typed, for another try.
      form.querySelector("#unsent")?.remove();
      const note = element("p", { id: "unsent", className: "note bad", role: "alert", textContent: `${title} ${advice}` });
      form.querySelector(".choice").before(note);
      form.querySelector("button.primary").disabled = false;
    }
  };

  document.addEventListener("click", (event) => {
    const control = event.target.closest("a, button");
    if (!control || event.defaultPrevented || !isPlainClick(event)) return;

    if (control.matches("a[href^='/ask/']")) {
      event.preventDefault();
      if (!dialog.open) opener = control;
      load(control.href);
    } else if (control.matches("dialog .back")) {
      event.preventDefault();
      dialog.close();
    } else if (control.matches("dialog a")) {
      // The link may lead to a part of this very page.
      dialog.close();
    }
  });

  document.querySelector("form[action='/ask/guest']")?.addEventListener("submit", (event) => {
    const name = event.target.elements.name.value.trim();
    event.preventDefault();
    opener = null;
    if (name) load(`/ask/guest?${new URLSearchParams({ name })}`);
  });

  dialog.addEventListener("close", () => {
    if (dialog.open) return;
    dialog.replaceChildren();
    opener?.focus({ preventScroll: true });
  });
})();
