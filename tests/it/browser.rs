//! The page in a real browser (Debian's chromium with its WebDriver), served by the built program
//! with a simulated cluster on loopback.
//!
//! There are no sleeps: the browser waits until an element is on the page, with a time limit.
//! The tests are `#[ignore]`d: `tests/run` includes them if it finds or can install the browser,
//! and otherwise reports them as skipped.

use std::fs;
use std::io::Write;
use std::os::unix::process::CommandExt;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::Duration;

use fantoccini::key::Key;
use fantoccini::wd::{Capabilities, WebDriverCompatibleCommand};
use fantoccini::{Client, ClientBuilder, Locator};
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::{Value, json};
use spot_testkit::running::Running;
use tempfile::TempDir;
use url::{ParseError, Url};

use crate::fixture::{Home, spot};

/// Longer than any step takes, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);
/// How long a script in the page waits at a time.
const STRETCH: Duration = Duration::from_secs(1);
const SPEED: u32 = 20;
const START: &str = "2026-11-23T06:30:00Z";
/// What the form of an action would send.
const FORM_FIELDS: &str =
    "return new URLSearchParams(new FormData(document.querySelector('form.ask'))).toString()";
const PASSWORD: &str = "correct horse battery";

/// host2 is on, with a guest that cannot migrate, so its power-off is blocked. host3 boots fast.
/// The name of one guest contains markup.
const WORLD: &str = "
cluster: homelab
start: 2026-11-23T06:30:00Z
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off, boot_seconds: 30 }
guests:
  - { vmid: 100, kind: vm, name: '<b onclick=alert(1)>router</b>', host: host1 }
  - { vmid: 202, kind: vm, name: nas, host: host2 }
  - { vmid: 203, kind: vm, name: games, host: host2, state: stopped }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', lease: 2h }
guests:
  - { match: { any: true }, pinned: true }
policies:
  - { name: evenings, hosts: [host3], run: [{ from: '0 18 * * *', for: 4h }] }
";

/// A home whose service runs with its web UI.
fn served(world: &str, policy: &str) -> Home {
    served_with(world, policy, "")
}

/// The same with further `keys` of `page`.
fn served_with(world: &str, policy: &str, keys: &str) -> Home {
    let mut home = Home::at_speed(world, policy, SPEED).with_env("PAGE_PASSWORD", PASSWORD);
    let address = home.web_address();
    home.add_config(&format!(
        "page: {{ listen: '{address}', password: {{ env: PAGE_PASSWORD }}, {keys} }}\n"
    ));
    home.serve(START);
    home
}

/// One browser, and its driver.
struct Browser {
    client: Client,
    _driver: Running,
    _profile: TempDir,
}

/// A WebDriver command specific to Chromium: window size, colours, log.
#[derive(Debug)]
struct ChromiumCommand {
    path: &'static str,
    body: Value,
}

impl WebDriverCompatibleCommand for ChromiumCommand {
    fn endpoint(&self, base: &Url, session: Option<&str>) -> Result<Url, ParseError> {
        base.join(&format!("session/{}/{}", session.unwrap_or_default(), self.path))
    }

    fn method_and_body(&self, _url: &Url) -> (http::Method, Option<String>) {
        (http::Method::POST, Some(self.body.to_string()))
    }
}

impl Browser {
    async fn new() -> Browser {
        let profile = tempfile::tempdir().expect("a folder");
        let mut driver = Running::start(Command::new("chromedriver").arg("--port=0"));
        let line = driver.says("started successfully on port");
        let port = line.rsplit(' ').next().unwrap_or_default().trim_end_matches('.').to_owned();

        let user = format!("--user-data-dir={}", profile.path().display());
        let arguments = [
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            // A screenshot has no scrollbar, so with one the page would be measured too narrow.
            "--hide-scrollbars",
            "--disable-quic",
            "--no-first-run",
            "--lang=en-US",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--disable-dev-shm-usage",
            &user,
        ];
        let capabilities: Capabilities = serde_json::from_value(json!({
            "goog:chromeOptions": { "args": arguments },
            // A script that waits in a page never ends if the browser leaves the page.
            "timeouts": { "script": 3 * STRETCH.as_millis(), "pageLoad": LIMIT.as_millis() },
            "goog:loggingPrefs": { "browser": "ALL" },
        }))
        .expect("a mapping");

        let client = ClientBuilder::new(HttpConnector::new())
            .capabilities(capabilities)
            .connect(&format!("http://127.0.0.1:{port}"))
            .await
            .expect("the browser starts");
        Browser { client, _driver: driver, _profile: profile }
    }

    async fn goto(&self, url: &str) {
        self.client.goto(url).await.expect("the page is there");
    }

    async fn script(&self, script: &str) -> Value {
        self.client.execute(script, Vec::new()).await.expect(script)
    }

    /// Waits until an expression is true on the page. The wait is split, because a click may still
    /// lead to another page, which would cancel it.
    async fn until(&self, expression: &str) {
        let script = format!(
            "const done = arguments[0], end = Date.now() + {};
             const look = () => {{
                 let seen = false;
                 try {{ seen = ({expression}); }} catch (_) {{}}
                 if (seen) done(true); else if (Date.now() > end) done(false);
                 else setTimeout(look, 100);
             }};
             look();",
            STRETCH.as_millis()
        );

        let mut last = None;
        for _ in 0..LIMIT.as_millis() / STRETCH.as_millis() {
            let seen = self.client.execute_async(&script, Vec::new()).await;
            if matches!(seen, Ok(Value::Bool(true))) {
                return;
            }
            last = Some(seen);
        }

        let text = self.script("return document.body.innerText").await;
        panic!("never true: {expression} ({last:?})\n{}", text.as_str().unwrap_or_default());
    }

    /// Reloads the page until it contains the text. At this speed a request's five seconds are a
    /// quarter of a real one, so a single load may show a cluster that has not answered.
    async fn loads(&self, text: &str) {
        let has_text = format!("return document.body.innerText.includes('{text}')");
        for _ in 0..100 {
            if self.script(&has_text).await == json!(true) {
                return;
            }
            self.client.refresh().await.expect("the page is there");
        }

        let shown = self.script("return document.body.innerText").await;
        panic!("never said {text}: {}", shown.as_str().unwrap_or_default());
    }

    /// The page may still be loading, and a live update may remove the element between finding and
    /// clicking it.
    async fn click(&self, selector: &str) {
        self.until(&format!("document.querySelector({})", json!(selector))).await;
        for _ in 0..10 {
            let element = self.client.find(Locator::Css(selector)).await.expect(selector);
            match element.click().await {
                Err(error) if error.is_stale_element_reference() => {}
                clicked => return clicked.expect(selector),
            }
        }

        // On a busy machine, the fast clock of a test can outrun the driver. No update interrupts a
        // script.
        let find = format!("const element = document.querySelector({})", json!(selector));
        self.script(&format!("{find}; element.focus(); element.click()")).await;
    }

    /// Presses a button of the page, and waits until its dialog has these words.
    async fn open_dialog(&self, button: &str, words: &str) {
        self.click(button).await;
        self.dialog_says(words).await;
    }

    async fn dialog_says(&self, words: &str) {
        self.until(&format!(
            "document.querySelector('dialog[open]').innerText.includes('{words}')"
        ))
        .await;
    }

    async fn confirm_dialog(&self) {
        self.click("dialog button.primary").await;
        self.until("!document.querySelector('dialog[open]')").await;
    }

    /// Sets a date or a time. What keys would do in such a field depends on the browser's language.
    async fn enter(&self, field: &str, value: &str) {
        let set = format!("const field = document.getElementById('{field}'); field.value");
        self.script(&format!("{set} = '{value}'; field.dispatchEvent(new Event('input'))")).await;
    }

    /// Types into a field from its beginning. Dates are in the order of American English.
    async fn type_into(&self, field: &str, keys: &str) {
        self.script("document.activeElement.blur()").await;
        let element = self.client.find(Locator::Id(field)).await.expect(field);
        element.send_keys(keys).await.expect("typed");
    }

    async fn value_of(&self, field: &str) -> Value {
        self.script(&format!("return document.getElementById('{field}').value")).await
    }

    async fn log_in(&self, home: &Home) {
        self.goto(&home.url("/login")).await;
        self.fill_in_login(PASSWORD).await;
    }

    /// Logs out like another tab of the same browser, without touching this page.
    async fn log_out_elsewhere(&self) {
        self.script(
            "const form = document.querySelector('form[action=\"/logout\"] [name=form]').value;
             fetch('/logout', { method: 'POST', body: new URLSearchParams({ form }) });",
        )
        .await;
    }

    async fn fill_in_login(&self, password: &str) {
        let field = |name| self.client.find(Locator::Id(name));
        field("name").await.expect("a name").send_keys("anna").await.expect("typed");
        field("password").await.expect("a password").send_keys(password).await.expect("typed");
        self.click("button.primary").await;
        self.until("document.querySelector('form[action=\"/logout\"]')").await;
    }

    async fn chromium(&self, command: &str, params: Value) -> Value {
        let body = json!({ "cmd": command, "params": params });
        self.client
            .issue_cmd(ChromiumCommand { path: "goog/cdp/execute", body })
            .await
            .expect(command)
    }

    /// Takes a screenshot of the whole page.
    async fn picture(&self, place: &Path) {
        let size = "return [innerWidth, document.documentElement.scrollHeight]";
        let size = self.script(size).await;
        let clip = json!({ "x": 0, "y": 0, "width": size[0], "height": size[1], "scale": 1 });
        self.cropped_picture(clip, place).await;
    }

    /// Takes a screenshot from the top of the page to the end of the element with this `id`.
    async fn picture_down_to(&self, id: &str, place: &Path) {
        let clip = format!(
            "const end = scrollY + document.getElementById('{id}').getBoundingClientRect().bottom;
             return {{ x: 0, y: 0, width: innerWidth, height: Math.round(end) + 14, scale: 1 }}"
        );
        self.cropped_picture(self.script(&clip).await, place).await;
    }

    async fn cropped_picture(&self, clip: Value, place: &Path) {
        let params = json!({ "format": "png", "captureBeyondViewport": true, "clip": clip });
        let shot = self.chromium("Page.captureScreenshot", params).await;

        let file = fs::File::create(place).expect("a place for it");
        let mut decoder = Command::new("base64")
            .arg("--decode")
            .stdin(Stdio::piped())
            .stdout(file)
            .spawn()
            .expect("coreutils have it");
        let text = shot["data"].as_str().expect("a picture");
        decoder.stdin.take().expect("piped").write_all(text.as_bytes()).expect("taken");
        assert!(decoder.wait().expect("it ends").success());
    }

    async fn emulate(&self, width: u32, scheme: &str) {
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        self.chromium("Emulation.setEmulatedMedia", media).await;
        let size = json!({ "width": width, "height": 900, "deviceScaleFactor": 1,
            "mobile": width < 600 });
        self.chromium("Emulation.setDeviceMetricsOverride", size).await;
    }

    /// The browser's error messages since the last call.
    async fn complaints(&self) -> Vec<String> {
        let log = self
            .client
            .issue_cmd(ChromiumCommand { path: "se/log", body: json!({ "type": "browser" }) })
            .await
            .expect("the browser's log");
        let lines = log.as_array().cloned().unwrap_or_default();
        lines.iter().map(|line| line["message"].as_str().unwrap_or_default().to_owned()).collect()
    }
}

/// Runs a test with a home and a browser.
fn play(story: impl AsyncFnOnce(&mut Home, &Browser)) {
    browsed(async |browser| {
        let mut home = served(WORLD, POLICY);
        story(&mut home, browser).await;
    });
}

/// Runs a test alone: two browsers on two cores would slow each other down.
fn browsed(story: impl AsyncFnOnce(&Browser)) {
    static ALONE: Mutex<()> = Mutex::new(());
    let _alone = ALONE.lock().unwrap_or_else(|poisoned| poisoned.into_inner());

    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let browser = runtime.block_on(Browser::new());

    // Chromium outlives its driver, so it is closed after a failure too.
    let outcome = catch_unwind(AssertUnwindSafe(|| runtime.block_on(story(&browser))));
    let closed = runtime.block_on(browser.client.clone().close());
    outcome.unwrap_or_else(|panic| resume_unwind(panic));
    closed.expect("the browser closes");
}

fn host(name: &str) -> String {
    format!("article.host:has(a[href='/host/{name}'])")
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_button_wakes_a_host_blocks_are_shown_and_a_restart_is_survived() {
    browsed(async |browser| {
        // The boot must outlast the loading of two pages, also on a busy machine.
        let world = WORLD.replace("boot_seconds: 30", "boot_seconds: 300");
        let home = &mut served_with(&world, POLICY, "private: false");
        let host3 = host("host3");
        browser.goto(&home.url("/")).await;
        let resting = format!("document.querySelector(\"{host3}\").dataset.state === 'resting'");
        browser.until(&resting).await;

        // The login comes first if it is needed, then the effects, and only there the button.
        browser.click(&format!("{host3} a.switch")).await;
        browser.fill_in_login(PASSWORD).await;
        browser.until("location.pathname === '/ask/up/host3'").await;
        browser.loads("host3 will be on for 2 h").await;
        browser.click("a[href$='?hours=4']").await;
        browser.until("document.body.innerText.includes('will be on for 4 h')").await;
        browser.click("button.primary").await;
        browser.until("location.pathname === '/host/host3'").await;

        // From here on the page is never reloaded: it updates itself.
        browser.goto(&home.url("/")).await;
        browser.script("window.sameAsBefore = true").await;
        let awake = format!("document.querySelector(\"{host3}\").dataset.state === 'awake'");
        browser.until(&awake).await;
        assert_eq!(browser.script("return window.sameAsBefore").await, json!(true));
        browser.until("document.getElementById('live').dataset.state === 'on'").await;
        let said = browser.script("return document.getElementById('said').textContent").await;
        assert!(said.as_str().unwrap_or_default().contains("host3 is"), "told aloud: {said}");

        // A guest that cannot leave host2 blocks its power-off, and the page shows the remedy.
        browser.goto(&home.url("/ask/down/host2")).await;
        browser.click("button.primary").await;
        // (Before that, the block is the service's own start: it powers no host off for ten
        // minutes.)
        let names_it = "hold.innerText.includes('nas') && hold.querySelector('.remedy')";
        let holds = "[...document.querySelectorAll('article.host .hold')]";
        browser.until(&format!("{holds}.some(hold => {names_it})")).await;
        browser.goto(&home.url("/history?words=anna+host3")).await;
        browser.until("document.querySelector('#entries').innerText.includes('anna (web)')").await;

        // The service stops and starts again: an open page notices both.
        browser.goto(&home.url("/")).await;
        browser.until("document.getElementById('live').dataset.state === 'on'").await;
        browser.script("window.sameAsBefore = true").await;
        let service = home.running.take().expect("it runs");
        drop(service);
        browser.until("document.getElementById('live').textContent === 'not live'").await;
        let renewed = browser.script("return document.documentElement.dataset.renewed").await;
        home.serve("2026-11-23T07:30:00Z");
        browser.until("document.getElementById('live').dataset.state === 'on'").await;
        browser
            .until(&format!(
                "document.documentElement.dataset.renewed !== '{}'",
                renewed.as_str().unwrap_or_default()
            ))
            .await;
        assert_eq!(browser.script("return window.sameAsBefore").await, json!(true));
        browser.until(&awake).await;
    });
}

/// From now on the overview changes only with `change()`, and gets that update without delay. Each
/// one adds or removes rows above the cards, which moves them, and changes their reasons.
const CHANGES_ON_DEMAND: &str = r#"
const [realFetch, original] = [window.fetch, document.documentElement.outerHTML];
let changes = 0;
window.change = () => {
    changes++;
    document.dispatchEvent(new Event("action-done"));
};
window.isCurrent = () => document.querySelector(".why").textContent === `Changed ${changes} times.`;
window.fetch = async (address, options) => {
    if (address !== location.href) return realFetch(address, options);
    const page = new DOMParser().parseFromString(original, "text/html");
    for (const why of page.querySelectorAll(".why")) why.textContent = `Changed ${changes} times.`;
    const rows = "<p>One</p><p>more</p><p>row</p>".repeat(changes % 2);
    page.getElementById("hosts").insertAdjacentHTML("afterbegin", rows);
    return { ok: true, text: async () => page.documentElement.outerHTML };
};
"#;
const TURN_ON_HOST3: &str = "document.querySelector(\"a[href='/ask/up/host3']\")";

async fn open_changing_overview(home: &Home, browser: &Browser) {
    browser.log_in(home).await;
    browser.until(TURN_ON_HOST3).await;
    browser.script(CHANGES_ON_DEMAND).await;
    change_overview(browser).await;
}

async fn change_overview(browser: &Browser) {
    browser.script("change()").await;
    browser.until("isCurrent()").await;
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_press_that_is_held_across_an_update_is_a_click() {
    play(async |home, browser| {
        browser.emulate(1400, "light").await;
        open_changing_overview(home, browser).await;
        browser.script("document.addEventListener('pointerdown', change)").await;

        let middle = format!(
            "const box = {TURN_ON_HOST3}.getBoundingClientRect();
             return {{ x: box.x + box.width / 2, y: box.y + box.height / 2 }}"
        );
        let mouse = async |kind: &str, at: &Value| {
            let event = json!({ "type": kind, "x": at["x"], "y": at["y"], "button": "left",
                "clickCount": 1 });
            browser.chromium("Input.dispatchMouseEvent", event).await;
        };
        let finger = async |kind: &str, points: Value| {
            let event = json!({ "type": kind, "touchPoints": points });
            browser.chromium("Input.dispatchTouchEvent", event).await;
        };
        let dialog_opens_and_update_follows = async || {
            browser.dialog_says("Turn on host3?").await;
            browser.script("document.querySelector('dialog').close()").await;
            browser.until("isCurrent()").await;
        };

        let point = browser.script(&middle).await;
        mouse("mousePressed", &point).await;
        mouse("mouseReleased", &point).await;
        dialog_opens_and_update_follows().await;

        finger("touchStart", json!([browser.script(&middle).await])).await;
        finger("touchEnd", json!([])).await;
        dialog_opens_and_update_follows().await;

        // A press that never ends delays the update, but does not prevent it.
        mouse("mousePressed", &browser.script(&middle).await).await;
        browser.until("isCurrent()").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn an_update_keeps_the_focus_and_the_selected_text() {
    play(async |home, browser| {
        open_changing_overview(home, browser).await;
        let select = "const text = document.querySelector('.why').firstChild;
            getSelection().setBaseAndExtent(text, 0, text, 'Changed 1 times'.length)";
        browser.script(&format!("{TURN_ON_HOST3}.focus(); {select}")).await;

        change_overview(browser).await;
        change_overview(browser).await;

        let kept =
            format!("return [document.activeElement === {TURN_ON_HOST3}, String(getSelection())]");
        assert_eq!(browser.script(&kept).await, json!([true, "Changed 3 times"]));
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn an_open_private_page_shows_the_login_once_its_session_has_ended() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.until("document.getElementById('live').dataset.state === 'on'").await;

        browser.log_out_elsewhere().await;

        // The page reloads meanwhile, which would cancel a script that waits in it.
        let login = Locator::Css("main.alone form[action='/login']");
        browser.client.wait().at_most(LIMIT).for_element(login).await.expect("the login");
        assert_eq!(browser.script("return document.querySelectorAll('#live').length").await, 0);
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn turning_off_is_shown_and_undone_and_a_lease_is_ended() {
    play(async |home, browser| {
        browser.log_in(home).await;
        let host2 = host("host2");
        let says = async |part: &str, text: &str| {
            let shown = format!("document.querySelector(\"{host2} {part}\")?.innerText");
            browser.until(&format!("{shown}?.startsWith('{text}')")).await;
        };
        let press = async |part: &str, title: &str| {
            browser.open_dialog(&format!("{host2} {part}"), title).await;
            let commands = "return /spot (up|down|release) /.test(document.body.innerText)";
            assert_eq!(browser.script(commands).await, json!(false), "{title} names buttons");
            browser.confirm_dialog().await;
        };

        browser.goto(&home.url("/")).await;
        says("a.switch", "Turn off").await;
        says("a.keep", "Keep on").await;

        browser.goto(&home.url("/ask/up/host2?hours=8&because=films")).await;
        browser.click("button.primary").await;
        browser.until("location.pathname === '/host/host2'").await;
        let reasons = format!("return document.querySelector(\"{host2} .why\").innerText");
        let before = browser.script(&reasons).await;
        assert!(
            ["On until ", " for anna (films)."]
                .iter()
                .all(|words| before.to_string().contains(words)),
            "{before}"
        );

        press("a.switch", "Turn off host2?").await;
        // A pinned guest blocks the sleep, so the host is not said to be turning off.
        says(".why", "anna asked to turn it off").await;
        says(".state", "on").await;
        says("a.switch", "Cancel turn-off").await;

        press("a.switch", "Cancel the turn-off of host2?").await;
        says("a.switch", "Turn off").await;
        assert_eq!(browser.script(&reasons).await, before);

        let ends = "#actions a[href='/ask/release/host2']";
        browser.open_dialog(ends, "Return host2 to its schedule?").await;
        let old_form = browser.script(FORM_FIELDS).await;
        browser.confirm_dialog().await;
        browser.until(&format!("!document.querySelector(\"{ends}\")")).await;

        browser.goto(&home.url("/ask/down/host2")).await;
        let old_turn_off = browser.script(FORM_FIELDS).await;

        // A tab that was left open with one of these forms ends no newer lease.
        browser.goto(&home.url("/ask/up/host2?hours=2&because=games")).await;
        browser.click("button.primary").await;
        browser.until("location.pathname === '/host/host2'").await;

        let again = format!(
            "fetch('/ask/release/host2', {{ method: 'POST', body: new URLSearchParams({old_form}) }})\
             .then(answer => window.answered = answer.status)"
        );
        browser.script(&again).await;
        browser.until("window.answered === 409").await;

        let again = format!(
            "fetch('/ask/down/host2', {{ method: 'POST', body: new URLSearchParams({old_turn_off}) }})\
             .then(answer => answer.text()).then(page => window.askedAgain = page)"
        );
        browser.script(&again).await;
        browser.until("window.askedAgain.includes('Nothing has been done yet')").await;
        browser.goto(&home.url("/host/host2")).await;
        browser.loads("(games)").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_lease_is_begun_for_later_and_ended() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.goto(&home.url("/ask/up/host3?hours=2")).await;
        browser.click("details:has(#from) summary").await;
        let later = "const now = Date.parse(document.getElementById('clock').dateTime);
            document.getElementById('from').value =
                new Date(now + 30 * 3600 * 1000).toISOString().slice(0, 16);";
        browser.script(later).await;

        // Another duration keeps what was typed.
        browser.click(".lengths a[href*='?hours=4']").await;
        browser.until("location.search.includes('hours=4')").await;
        browser.until("document.getElementById('from').value !== ''").await;
        browser.script(&later.replace("30 *", "31 *")).await;

        // The first press only shows what happens at that time.
        browser.click("button.primary").await;
        browser.until("document.body.innerText.includes('This books host3 to be on from')").await;
        browser.click("button.primary").await;
        browser.until("location.pathname === '/host/host3'").await;

        let ends = "a[href^='/ask/cancel/host3']";
        browser.goto(&home.url("/")).await;
        browser.open_dialog(ends, "This cancels").await;
        browser.confirm_dialog().await;
        browser.until(&format!("!document.querySelector(\"{ends}\")")).await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_guest_is_started_given_back_and_stopped() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.until("document.getElementById('hosts').innerText.includes('nas')").await;

        let field = browser.client.find(Locator::Id("guest")).await;
        assert!(field.is_err(), "every guest is listed, so none has to be typed");
        browser.open_dialog("a[href='/ask/guest/203']", "starts on host2").await;
        browser.confirm_dialog().await;
        let running = "document.querySelector('[data-guest=\"203\"][data-run=running]')";
        browser.until(&format!("/requested by you[^]*Stop/.test({running}.innerText)")).await;

        // Its name leads to its details, which are unfolded.
        browser.click("a[href$='#guest-203']").await;
        browser
            .open_dialog("a[href='/ask/release-guest/203']", "This ends your request for guest")
            .await;
        browser.confirm_dialog().await;
        browser.until("!document.getElementById('guests').innerText.includes('request')").await;

        browser.goto(&home.url("/")).await;
        let stops = "return document.querySelectorAll('a[href^=\"/ask/stop-guest\"]').length";
        assert_eq!(browser.script(stops).await, json!(1), "the router and the NAS have no Stop");
        browser.open_dialog("a[href='/ask/stop-guest/203']", "will be shut down").await;
        browser.confirm_dialog().await;
        browser.until("document.querySelector('[data-guest=\"203\"][data-run=stopped]')").await;

        browser.goto(&home.url("/history")).await;
        browser.loads("games").await;
        let rows = "return [...document.querySelectorAll('#entries [data-kind]')]
            .filter((row) => row.innerText.includes('games')).map((row) => row.dataset.kind)";
        let rows = browser.script(rows).await;
        assert_eq!(rows[0], "guest_stop_requested", "a Stop is one row");
        assert!(!rows.to_string().contains("guest_back"), "and so is a Start: {rows}");
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn week_skips_a_window_and_books_a_holiday_for_a_sleeping_host() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.emulate(PHONE, "light").await;
        let skipped = async |count: usize| {
            let shown = "document.getElementById('coming').querySelectorAll('.skipped').length";
            browser.until(&format!("{shown} === {count}")).await;
        };
        let says = async |text: &str| {
            let effects = "document.getElementById('effects').innerText";
            browser.until(&format!("{effects}.includes('{text}')")).await;
        };

        browser.goto(&home.url("/week")).await;
        browser.until("document.getElementById('coming').innerText.includes('edit on the')").await;
        browser.click("#coming a.button").await;
        says("skips the schedule evenings").await;
        browser.click("button.primary").await;
        skipped(1).await;
        let bars = "document.querySelector('#ahead svg[aria-label^=host3]').ariaLabel";
        browser
            .until(&format!("{bars}.includes('on Tue 18:00') && !{bars}.includes('today')"))
            .await;

        browser.open_dialog("#all-off", "When should host2 and host3 be off?").await;
        says("This books host2 and host3 to be off").await;
        browser.enter("from", "2026-11-20T00:00").await;
        says("The start is in the past").await;
        // The end follows the start.
        browser.enter("from", "2026-11-26T00:00").await;
        says("from Thu 00:00 until Thu 3 Dec 00:00").await;
        browser.enter("until", "2026-11-25T00:00").await;
        says("The end is not after the start").await;
        browser.enter("until", "2026-11-28T00:00").await;
        says("skips the schedule evenings 2 times").await;
        browser.confirm_dialog().await;
        skipped(3).await;

        // The holiday is one row below the skipped window, and its button cancels it for both hosts.
        let rows = "document.querySelectorAll('#bookings li').length";
        browser.until(&format!("{rows} === 2")).await;
        browser.open_dialog("#bookings li:last-child a", "to have host2 and host3 off").await;
        browser.confirm_dialog().await;
        skipped(1).await;
        browser.until(&format!("{rows} === 1")).await;

        browser.open_dialog("#bookings a.button", "This cancels").await;
        browser.confirm_dialog().await;
        skipped(0).await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_typed_end_stays_while_the_start_is_typed() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.goto(&home.url("/week")).await;
        browser.open_dialog("#all-off", "This books host2 and host3 to be off").await;

        // The month comes first, so the start is 24 December for a moment.
        browser.type_into("until", "1206").await;
        browser.type_into("from", "1201").await;
        assert_eq!(browser.value_of("from").await, "2026-12-01T00:00");
        assert_eq!(browser.value_of("until").await, "2026-12-06T00:00");

        browser.dialog_says("until Sun 6 Dec 00:00 (5 days)").await;
        browser.confirm_dialog().await;
        let status = home.json(&["status", "--json"]);
        assert_eq!(status["bookings"][0]["until"], "2026-12-06T00:00:00Z");
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn what_was_typed_survives_a_refusal_and_a_login() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.goto(&home.url("/week")).await;
        browser.open_dialog("#all-off", "This books host2 and host3 to be off").await;

        browser.type_into("until", "12062028").await;
        browser.dialog_says("longer than a year").await;
        browser.script("document.querySelector('dialog form').dataset.sent = true").await;
        browser.click("dialog button.primary").await;
        browser.until("document.querySelector('dialog form:not([data-sent])')").await;
        browser.dialog_says("longer than a year").await;
        assert_eq!(browser.value_of("until").await, "2028-12-06T00:00");

        browser.type_into("until", "12062026").await;
        browser.log_out_elsewhere().await;
        browser.until("document.getElementById('live').textContent === 'not live'").await;
        browser.click("dialog button.primary").await;
        let login = Locator::Css("main.alone form[action='/login']");
        browser.client.wait().at_most(LIMIT).for_element(login).await.expect("the login");
        browser.until("document.activeElement.id === 'name'").await;
        browser.fill_in_login(PASSWORD).await;

        browser.loads("When should host2 and host3 be off?").await;
        browser.type_into("from", "1201").await;
        assert_eq!(browser.value_of("until").await, "2026-12-06T00:00");
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_dialog_that_was_left_open_asks_again_when_a_guest_has_come_into_use() {
    let world = format!("{WORLD}script: [{{ after: 6m, load: {{ guest: 202, cpu: 90% }} }}]");
    let policy = POLICY
        .replace("pinned: true", "pinned: true, otherwise: shutdown")
        .replace("hosts: [host3], run: [{ from: '0 18", "hosts: [host2], run: [{ from: '0 6");

    browsed(async |browser| {
        let home = served(&world, &policy);
        browser.log_in(&home).await;
        browser.open_dialog("a[href='/ask/down/host2']", "will be shut down").await;
        let dialog = browser.script("return document.querySelector('dialog').innerText").await;
        assert!(!dialog.to_string().contains("in use"), "{dialog}");

        // The overview behind the dialog is still updated.
        browser.until("document.getElementById('hosts').innerText.includes('in use')").await;
        browser.click("dialog button.primary").await;
        browser.dialog_says("Nothing has been done yet").await;
        browser.dialog_says("is in use. It will be shut down").await;
        assert_eq!(home.json(&["status", "--json"])["commands"], json!([]));

        browser.confirm_dialog().await;
        assert_eq!(home.json(&["status", "--json"])["commands"][0]["want"], "down");
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_phone_says_in_words_that_the_service_is_gone() {
    play(async |home, browser| {
        browser.emulate(PHONE, "light").await;
        browser.log_in(home).await;
        browser.until("document.getElementById('live').dataset.state === 'on'").await;

        drop(home.running.take());
        browser.until("document.getElementById('live').textContent === 'not live'").await;
        let is_readable = "scrollTo(0, document.body.scrollHeight);
            const live = document.getElementById('live'), box = live.getBoundingClientRect();
            return parseFloat(getComputedStyle(live).fontSize) >= 14
                && box.top >= 0 && box.bottom <= innerHeight + 1";
        assert_eq!(browser.script(is_readable).await, json!(true));
        assert_eq!(browser.script(CONTRAST).await, json!([]));
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_page_is_not_live_while_the_service_hangs() {
    play(async |home, browser| {
        // The long timers of the page run as fast as the clock of the service.
        let source = format!(
            "const real = setTimeout;
             setTimeout = (then, ms, ...more) => real(then, ms > 60000 ? ms / {SPEED} : ms, ...more)"
        );
        browser
            .chromium("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }))
            .await;
        browser.log_in(home).await;
        browser.until("document.getElementById('live').dataset.state === 'on'").await;

        let service = home.running.as_ref().expect("it runs");
        service.signal("STOP");
        browser.until("document.getElementById('live').textContent === 'not live'").await;
        service.signal("CONT");
        browser.until("document.getElementById('live').dataset.state === 'on'").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn log_out_works_after_a_new_login_in_another_tab() {
    browsed(async |browser| {
        let home = served_with(WORLD, POLICY, "private: false");
        browser.log_in(&home).await;
        let token = "document.querySelector('form[action=\"/logout\"] [name=form]').value";
        let first = browser.script(&format!("return {token}")).await;

        let login = json!({ "name": "anna", "password": PASSWORD });
        let request = format!("{{ method: 'POST', body: new URLSearchParams({login}) }}");
        browser.script(&format!("fetch('/login', {request})")).await;
        browser.until(&format!("{token} !== {first}")).await;

        browser.click("form[action='/logout'] button").await;
        browser.until("document.querySelector('.top a[href=\"/login\"]')").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn the_link_to_older_entries_is_updated_with_the_entries() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.goto(&home.url("/history")).await;

        // The link of an earlier state of the list would skip the entries that have left it since.
        let outdated = "<a href=\"/history?before=1\">Older</a>";
        browser
            .script(&format!("document.querySelector('nav.pages').innerHTML = '{outdated}'"))
            .await;
        browser.until("!document.querySelector('nav.pages a[href$=\"before=1\"]')").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn what_was_typed_survives_a_network_cut() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.goto(&home.url("/week")).await;
        browser.open_dialog("#all-off", "This books host2 and host3 to be off").await;

        let cut = "window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError())";
        browser.script(cut).await;
        browser.type_into("until", "1206").await;
        browser.dialog_says("there is no preview for these times").await;
        browser.click("dialog button.primary").await;
        browser.dialog_says("spot did not respond").await;
        assert_eq!(browser.value_of("until").await, "2026-12-06T00:00");

        browser.script("window.fetch = realFetch").await;
        browser.click("dialog button.primary").await;
        browser.dialog_says("Nothing has been done yet").await;
        browser.confirm_dialog().await;
        let status = home.json(&["status", "--json"]);
        assert_eq!(status["bookings"][0]["until"], "2026-12-06T00:00:00Z");
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_dialog_confirms_only_what_it_has_shown_and_never_leaves_the_page() {
    play(async |home, browser| {
        browser.log_in(home).await;
        browser.script("window.sameAsBefore = true").await;
        let button = "a[href='/ask/up/host3']";

        browser.open_dialog(button, "host3 will be on for 2 h").await;
        for (width, scheme) in [(PHONE, "dark"), (1400, "light")] {
            browser.emulate(width, scheme).await;
            assert_eq!(browser.script(CONTRAST).await, json!([]), "{scheme}");
            assert_eq!(browser.script(NAMELESS).await, json!([]));
            let overflow = "const dialog = document.querySelector('dialog');
                return dialog.scrollWidth - dialog.clientWidth";
            assert_eq!(browser.script(overflow).await, 0, "at {width} px");
        }
        let focused = browser.client.active_element().await.expect("the heading has the focus");
        focused.send_keys(&Key::Escape.to_string()).await.expect("typed");
        browser.until(&format!("document.activeElement.matches(\"{button}\")")).await;

        browser.open_dialog(button, "host3 will be on for 2 h").await;
        browser.click("dialog a[href$='?hours=8']").await;
        browser.dialog_says("host3 will be on for 8 h").await;
        // Without an event, the preview has not followed this time.
        browser.script("document.getElementById('until').value = '12:15'").await;
        browser.click("dialog button.primary").await;
        browser.dialog_says("Nothing has been done yet").await;
        browser.confirm_dialog().await;
        browser.until("document.getElementById('hosts').innerText.includes('until 12:15')").await;
        assert_eq!(browser.complaints().await, Vec::<String>::new(), "the browser's own log");

        browser.open_dialog("a[href='/ask/down/host2']", "Turn off host2?").await;
        browser.script("document.querySelector('dialog [name=form]').value = 'old'").await;
        browser.click("dialog button.primary").await;
        browser.dialog_says("This form has expired").await;
        browser.click("dialog .back").await;

        drop(home.running.take());
        browser.open_dialog("a[href='/ask/down/host2']", "spot does not respond").await;
        assert_eq!(browser.script("return window.sameAsBefore").await, json!(true));
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_hundred_guests_take_little_room_and_hide_no_start_button() {
    let guests: String = (101..=200)
        .map(|vmid| {
            format!(
                "\n  - {{ vmid: {vmid}, kind: ct, name: app{vmid}, host: host2, memory_mib: 64 }}"
            )
        })
        .collect();

    browsed(async |browser| {
        let home = served(&WORLD.replace("guests:", &format!("guests:{guests}")), POLICY);
        browser.log_in(&home).await;
        browser.emulate(PHONE, "light").await;
        browser
            .until("document.getElementById('hosts').innerText.includes('96 more guests')")
            .await;

        let height = format!("return document.querySelector(\"{}\").offsetHeight", host("host2"));
        let height = browser.script(&height).await.as_f64().expect("a number");
        assert!(height <= PHONE_SHOWS / 2.0, "the card is {height} px high");
        let start = "document.querySelector('.chips a.button').getBoundingClientRect()";
        browser.until(&format!("{start}.height >= 44 && {start}.right <= {PHONE}")).await;
        browser.open_dialog(".chips a.button", "Start games?").await;

        // Some guests are folded, so any of them can be typed.
        browser.goto(&home.url("/")).await;
        let field = browser.client.find(Locator::Id("guest")).await.expect("a field");
        field.send_keys(&format!("app200{}", Key::Enter)).await.expect("typed");
        browser.dialog_says("Start app200?").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn turning_off_takes_a_date_and_warns_of_a_needed_vote() {
    browsed(async |browser| {
        let home = served(&WORLD.replace("votes: 3", "votes: 1"), POLICY);
        browser.log_in(&home).await;
        browser.until("document.body.innerText.includes('2 of 3 votes')").await;

        browser.goto(&home.url("/ask/down/host2?hours=4")).await;
        browser.loads("Turn off when possible").await;
        browser.until("document.getElementById('stays-on').innerText.includes('quorum')").await;

        browser.script("document.getElementById('until-day').value = '2026-12-07'").await;
        // The first press only shows what happens until then.
        browser.click("button.primary").await;
        browser.until("document.body.innerText.includes('ends at Mon 7 Dec 00:00')").await;
        browser.click("button.primary").await;
        browser.until("document.getElementById('hosts').innerText.includes('7 Dec 00:00')").await;
    });
}

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn another_hour_is_confirmed_with_its_end() {
    // The window closes 50 minutes after the start.
    let early =
        "policies:\n  - { name: early, hosts: [host2], run: [{ from: '06:00', for: 80m }] }";
    let policy = POLICY.replace("policies:", early).replace("wake:", "enforce: true, wake:");
    // Otherwise its guest would keep host2 on, and no hour would be offered.
    let policy = policy.replace("pinned: true", "pinned: true, otherwise: shutdown");

    browsed(async |browser| {
        let home = served(WORLD, &policy);
        browser.log_in(&home).await;
        browser.emulate(PHONE, "light").await;
        browser.until("document.querySelector('form.hour')").await;

        let height = browser.script("return document.querySelector('.top').offsetHeight").await;
        assert!(
            height.as_u64().is_some_and(|pixels| pixels < 60),
            "the header has one line: {height}"
        );

        browser.click("form.hour button").await;
        let said = "document.querySelector('[role=status]').innerText";
        browser.until(&format!("{said}.includes('host2 stays on until 08:20')")).await;
        assert_eq!(browser.script(CONTRAST).await, json!([]));
    });
}

/// The policy has a wrong address for host5, so its wake fails.
#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn five_hosts_fit_on_two_screens_of_a_phone_and_a_failed_wake_is_red() {
    let more = "  - { name: host4, votes: 1, mac: 'a8:a1:59:00:00:04', state: off }
  - { name: host5, votes: 1, mac: 'a8:a1:59:00:00:05', state: off }\nguests:";
    let world = WORLD.replace("votes: 3", "votes: 5").replace("guests:", more);
    let more = "  host4: { tier: high, mac: 'a8:a1:59:00:00:04' }
  host5: { tier: high, mac: 'a8:a1:59:00:00:55', boot_within: 1m }\nguests:";

    browsed(async |browser| {
        let home = served(&world, &POLICY.replace("guests:", more));
        browser.log_in(&home).await;
        browser.emulate(PHONE, "light").await;
        browser.until("document.querySelectorAll('[data-state=resting].host').length === 3").await;

        browser.goto(&home.url("/ask/up/host5")).await;
        browser.click("button.primary").await;
        browser.until("location.pathname === '/host/host5'").await;
        browser.goto(&home.url("/")).await;
        browser
            .until("document.querySelector('.headline.bad h1').innerText.includes('host5')")
            .await;

        let red =
            "return [...document.querySelectorAll('[data-fault]')].map((it) => it.dataset.host)";
        assert_eq!(browser.script(red).await, json!(["host5"]));
        browser
            .until("document.querySelector('.accept > code').textContent.includes('of: host5')")
            .await;

        let lowest = "return document.querySelector('.hosts').getBoundingClientRect().bottom";
        let lowest = browser.script(lowest).await.as_f64().expect("a number");
        assert!(lowest <= 2.0 * PHONE_SHOWS, "the cards end at {lowest} px");

        for scheme in ["light", "dark"] {
            browser.emulate(PHONE, scheme).await;
            for path in ["/", "/host/host5"] {
                browser.goto(&home.url(path)).await;
                assert_eq!(browser.script(CONTRAST).await, json!([]), "{path}, {scheme}");
            }
        }

        browser.goto(&home.url("/")).await;
        browser.emulate(PHONE, "light").await;
        let manifest = browser.chromium("Page.getAppManifest", json!({})).await;
        assert!(manifest["data"].as_str().is_some_and(|text| text.contains("standalone")));
        assert_eq!(manifest["errors"], json!([]), "it can be put on the home screen");
    });
}

/// The height that a phone's browser leaves to the page.
const PHONE_SHOWS: f64 = 664.0;
/// The width of most phones.
const PHONE: u32 = 390;

/// Text with a contrast below 4.5 by WCAG, worst first.
const CONTRAST: &str = r#"
const parse = (text) => (text.match(/[\d.]+/g) || []).map(Number);
const light = ([r, g, b]) => [r, g, b].map((channel) => {
    const part = channel / 255;
    return part <= 0.03928 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
}).reduce((sum, part, place) => sum + part * [0.2126, 0.7152, 0.0722][place], 0);
const ground = (element) => {
    for (let at = element; at; at = at.parentElement) {
        const colour = parse(getComputedStyle(at).backgroundColor);
        if (colour.length === 3 || colour[3] === 1) return colour;
    }
    return [255, 255, 255];
};
const found = [];
const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
while (walk.nextNode()) {
    const element = walk.currentNode.parentElement;
    if (!walk.currentNode.textContent.trim() || !element.checkVisibility()) continue;
    const style = getComputedStyle(element);
    if (element.closest(".unseen, title, [disabled]")) continue;
    const colour = parse(element instanceof SVGElement ? style.fill : style.color);
    const [front, back] = [light(colour), light(ground(element))];
    const ratio = (Math.max(front, back) + 0.05) / (Math.min(front, back) + 0.05);
    if (ratio < 4.5) found.push(ratio.toFixed(2) + " " + walk.currentNode.textContent.trim());
}
return found;
"#;

/// Elements without a name for screen readers.
const NAMELESS: &str = r##"
const named = (element) => element.getAttribute("aria-label") || element.getAttribute("aria-labelledby")
    || element.textContent.trim() || element.title || element.alt;
const found = [];
for (const element of document.querySelectorAll("a, button, nav, [role=region], [role=img], progress"))
    if (!named(element)) found.push(element.outerHTML);
for (const element of document.querySelectorAll("input:not([type=hidden]), select"))
    if (!element.labels.length) found.push(element.outerHTML);
for (const element of document.querySelectorAll("img")) if (!element.hasAttribute("alt")) found.push(element.outerHTML);
for (const id of [...document.querySelectorAll("[id]")].map((element) => element.id))
    if (document.querySelectorAll("#" + CSS.escape(id)).length > 1) found.push("twice: " + id);
if (document.querySelectorAll("h1").length !== 1) found.push("not one h1");
return found;
"##;

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn the_page_is_readable_on_phone_and_desktop_in_light_and_dark() {
    play(async |home, browser| {
        browser.log_in(home).await;

        // Two wide buttons leave the name of their host on one line, also on the narrowest phone.
        assert_eq!(home.spot(&["down", "host3", "--for", "1h", "--no-wait"]).0, 0);
        browser.emulate(320, "light").await;
        browser.until("document.querySelector(\"a.keep[href='/ask/release/host3']\")").await;
        let lines =
            "return document.querySelector('[data-host=host3] h3 a').getClientRects().length";
        assert_eq!(browser.script(lines).await, 1);

        // The most important parts are on a phone's first screen, and large enough for a thumb.
        browser.emulate(PHONE, "light").await;
        browser.goto(&home.url("/")).await;
        let place = "const { bottom, height } =
            document.querySelector('article.host a.switch').getBoundingClientRect();
            return [bottom <= 844, height >= 44]";
        assert_eq!(browser.script(place).await, json!([true, true]));

        for (width, scheme) in [(PHONE, "light"), (PHONE, "dark"), (1400, "light"), (1400, "dark")]
        {
            browser.emulate(width, scheme).await;
            for path in
                ["/", "/host/host2", "/week", "/history", "/ask/up/host3", "/ask/down/host2"]
            {
                let place = format!("{path} at {width} px, {scheme}");
                browser.goto(&home.url(path)).await;
                let wide = browser
                    .script("return document.documentElement.scrollWidth - innerWidth")
                    .await;
                assert!(wide.as_i64().unwrap_or(1) <= 0, "{place} is {wide} px too wide");
                assert_eq!(browser.script(CONTRAST).await, json!([]), "{place}: contrast");
                assert_eq!(browser.script(NAMELESS).await, json!([]), "{place}: names");
            }
        }
        assert_eq!(browser.complaints().await, Vec::<String>::new(), "the browser's own log");

        let asked =
            "return performance.getEntriesByType('resource').map((resource) => new URL(resource.name).host)
            .filter((host) => host !== location.host)";
        assert_eq!(browser.script(asked).await, json!([]), "no other server is contacted");

        // With the keyboard alone: first the link to the content, then everything in reading order.
        browser.goto(&home.url("/")).await;
        // Live updates would change the elements while their order is read.
        browser.script("window.fetch = () => new Promise(() => {})").await;
        let all = "[...document.querySelectorAll('a[href], button, summary, input')]
            .filter((element) => element.checkVisibility())";
        let mut order = Vec::new();
        for _ in 0..14 {
            // A live update may replace the element before the key arrives.
            for _ in 0..5 {
                let active = browser.client.active_element().await.expect("one has the focus");
                if active.send_keys(&Key::Tab.to_string()).await.is_ok() {
                    break;
                }
            }
            let place = format!("return {all}.indexOf(document.activeElement)");
            order.push(browser.script(&place).await.as_i64().unwrap_or(-1));
            let seen = "return getComputedStyle(document.activeElement).outlineStyle !== 'none'";
            assert_eq!(browser.script(seen).await, json!(true), "the focus is seen");
        }
        assert_eq!(order, (0..14).collect::<Vec<i64>>());
    });
}

/// `spot demo --page`, watched live.
///
/// With `SPOT_PICTURES=FOLDER` it stores the pictures for the README and the manual there.
#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn a_demo_can_be_watched_live_and_accepts_commands() {
    browsed(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        // The pages name the program as it was called.
        let mut demo = Running::start(
            spot().arg0("spot").current_dir(folder.path()).env("TMPDIR", folder.path()).args([
                "demo",
                "--page",
                "127.0.0.1:0",
            ]),
        );
        let line = demo.says(" is at http:");
        let url = line.split_whitespace().find(|word| word.starts_with("http://")).expect("where");

        browser.goto(url).await;
        browser.script("window.sameAsBefore = true").await;

        // host2 comes up for the evening, a guest migrates to it, and the page shows the progress.
        let host2 = host("host2");
        browser
            .until(&format!("document.querySelector(\"{host2}\").dataset.state === 'waking'"))
            .await;
        browser.until("document.querySelector('progress.guest')").await;
        browser.until("/\\w+: .* of .* GB, \\d+ MB.s/.test(document.body.innerText)").await;
        browser
            .until(&format!("document.querySelector(\"{host2}\").dataset.state === 'awake'"))
            .await;
        assert_eq!(
            browser.script("return window.sameAsBefore").await,
            json!(true),
            "never loaded anew"
        );

        let password = line.split('`').nth(1).expect("the password is printed");
        let week = spot()
            .current_dir(folder.path())
            .env("SPOT_URL", url)
            .env("SPOT_API_TOKEN", password)
            .args(["history", "--week"])
            .output()
            .expect("it runs");
        assert!(String::from_utf8_lossy(&week.stdout).contains("always on"), "{week:?}");

        for path in ["history", "host/host2"] {
            browser.goto(&format!("{url}{path}")).await;
            browser
                .until("/history begins at .*, when the demo/.test(document.body.innerText)")
                .await;
        }

        // A plain `spot edit` would change a real installation.
        for path in ["week", "host/host2"] {
            browser.goto(&format!("{url}{path}")).await;
            let command =
                browser.script("return document.querySelector('.editing code').innerText");
            let command = command.await;
            let own_directory = format!("spot edit {}/", folder.path().display());
            assert!(command.to_string().contains(&own_directory), "{path}: {command}");
        }

        browser.goto(&format!("{url}login")).await;
        browser.fill_in_login(password).await;

        if let Some(place) = std::env::var_os("SPOT_PICTURES") {
            demo.says(PAST_WEEK_IS_COMPLETE);
            pictures(browser, url, Path::new(&place)).await;
        }

        browser.goto(&format!("{url}ask/freeze/host1")).await;
        browser.click("button.primary").await;
        browser.until("document.querySelector('a.switch').innerText.startsWith('Unfreeze')").await;
        assert_eq!(browser.complaints().await, Vec::<String>::new(), "the browser's own log");

        // Ctrl-C while the page is open: the program ends in order.
        demo.signal("INT");
        demo.says("all safety rules held");
        assert_eq!(demo.child.wait().expect("it ends").code(), Some(0));
        assert_eq!(fs::read_dir(folder.path()).expect("there").count(), 0, "the journal is gone");
    });
}

const PAST_WEEK_IS_COMPLETE: &str = "The past week and its savings are now complete";

#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn the_past_week_of_the_three_tiers_is_drawn() {
    browsed(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let mut demo = Running::start(
            spot()
                .current_dir(spot_testkit::root().join("policies"))
                .env("TMPDIR", folder.path())
                .args(["demo", "--policies", "three-tiers", "--world", "worlds/three-tiers.yaml"])
                .args(["--page", "127.0.0.1:0"]),
        );
        let line = demo.says(" is at http:");
        let url = line.split_whitespace().find(|word| word.starts_with("http://")).expect("where");
        demo.says(PAST_WEEK_IS_COMPLETE);

        // The overview has a bar for each day of that week.
        browser.goto(url).await;
        let bars = "[...document.querySelectorAll('.last-days rect')]";
        browser.until(&format!("{bars}.filter((bar) => bar.getBBox().height).length === 7")).await;
        for (width, scheme) in [(PHONE, "dark"), (1100, "light")] {
            browser.emulate(width, scheme).await;
            assert_eq!(browser.script(CONTRAST).await, json!([]), "{scheme}");
            let overflow = "return document.documentElement.scrollWidth - innerWidth";
            assert_eq!(browser.script(overflow).await, 0, "at {width} px");
        }

        browser.goto(&format!("{url}week")).await;
        browser.until("/\\b168\\sh/.test(document.getElementById('past').innerText)").await;

        // Two hosts wake for a backup every night, which must not bury the other windows.
        browser.emulate(PHONE, "light").await;
        let rows = "const rows = [...document.querySelectorAll('#coming .rows li')]
                .filter((row) => row.innerText.includes('backups') || !row.checkVisibility());
            return [rows.length > 7, rows.some((row) => row.checkVisibility())]";
        assert_eq!(browser.script(rows).await, json!([true, false]));
        let legends = "return document.querySelectorAll('.legend').length";
        assert_eq!(browser.script(legends).await, json!(2), "one for each chart");

        browser.emulate(320, "light").await;
        let cut_off = "const table = document.querySelector('#energy .scroll');
            return table.scrollWidth - table.clientWidth";
        assert_eq!(browser.script(cut_off).await, 0, "the energy table fits the narrowest phone");
    });
}

/// Books host3 for Thursday and Saturday, so that host2 can skip Thursday's evening.
async fn book_some_days(browser: &Browser, url: &str) {
    for action in [
        "on/host3?from=2026-11-26T12:00&until=2026-11-26T23:30",
        "off/host2?from=2026-11-26T17:00&until=2026-11-26T23:00",
        "on/host3?from=2026-11-28T10:00&until=2026-11-28T22:00",
    ] {
        browser.goto(&format!("{url}ask/book-{action}")).await;
        browser.click("button.primary").await;
        browser.until("location.pathname === '/week'").await;
    }
}

/// Takes pictures on a desktop by day and on a phone by night.
async fn pictures(browser: &Browser, url: &str, place: &Path) {
    browser.emulate(1280, "light").await;
    browser.goto(url).await;
    browser.until("document.getElementById('live').dataset.state === 'on'").await;
    browser.picture_down_to("summary", &place.join("page.png")).await;

    book_some_days(browser, url).await;
    browser.picture_down_to("bookings", &place.join("week.png")).await;

    browser.emulate(PHONE, "dark").await;
    browser.goto(url).await;
    browser.picture(&place.join("phone.png")).await;
}

/// Only live updates and dialogs need scripts; all else is plain pages and forms.
#[test]
#[ignore = "needs chromium; tests/run installs it"]
fn without_scripts_a_host_can_be_woken() {
    play(async |home, browser| {
        let scripts = json!({ "value": true });
        browser.chromium("Emulation.setScriptExecutionDisabled", scripts).await;
        let find = async |selector: &str| {
            browser
                .client
                .wait()
                .at_most(LIMIT)
                .for_element(Locator::Css(selector))
                .await
                .expect(selector)
        };

        browser.goto(&home.url("/login")).await;
        find("#name").await.send_keys("anna").await.expect("typed");
        find("#password").await.send_keys(PASSWORD).await.expect("typed");
        find("button.primary").await.click().await.expect("sent");

        find("article.host a[href='/ask/up/host3']").await.click().await.expect("followed");
        find("a[href='?hours=4']").await.click().await.expect("followed");
        find("a[href='?hours=4'][aria-current]").await;
        find("button.primary").await.click().await.expect("sent");
        find("#actions a[href='/ask/release/host3']").await;

        // Without scripts, the page must be loaded again each time.
        for _ in 0..200 {
            browser.goto(&home.url("/host/host3")).await;
            let awake = Locator::Css("article.host[data-state='awake']");
            if browser.client.find(awake).await.is_ok() {
                return;
            }
        }
        panic!("host3 never came up: {}", browser.client.source().await.unwrap_or_default());
    });
}
