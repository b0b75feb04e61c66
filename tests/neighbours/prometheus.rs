//! Prometheus with the rules and the dashboard of `deploy/`, and as the source of a signal.

use serde_json::Value;
use url::Url;

use crate::homelab::Homelab;
use crate::programs::{Server, expect_that, wait_until};
use crate::{http, manual};

const SERVER: &str = "127.0.0.1:9090";
const CONFIG: &str = "
global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: [rules.yaml]
scrape_configs:
  - job_name: spot
    static_configs: [{ targets: ['127.0.0.1:8010'] }]
    authorization: { credentials_file: spot-token }
";
const TOKEN: &str = "0123456789abcdef-of-prometheus";
/// These have a series only after something that does not happen here.
const WITHOUT_DATA: [&str; 1] = ["spot_refusals_total"];

#[test]
#[ignore = "needs Prometheus; tests/run neighbours installs it"]
fn prometheus_alerts_on_a_failed_wake_and_answers_every_query_of_the_dashboard() {
    let mut lab = Homelab::new();
    lab.home = lab.home.with_env("PROMETHEUS_TOKEN", TOKEN);
    lab.home.add_config(
        "page:
  listen: '127.0.0.1:8010'
  tokens: { prometheus: { env: PROMETHEUS_TOKEN, read_only: true } }
price: { per_kwh: 0.32, currency: EUR }
",
    );
    let _service = lab.service();
    let rules = manual::read("deploy/prometheus-rules.yaml");
    let _prometheus = start_prometheus(&lab, &rules);

    let loaded = wait_until("every rule is evaluated without an error", || {
        let loaded = items(&api("rules", &[])["groups"][0]["rules"]).to_vec();
        expect_that(loaded.iter().all(|rule| rule["health"] == "ok"), loaded)
    });
    assert_eq!(loaded.len(), rules.matches("- alert:").count());
    wait_for_series("spot_quorate == 1");
    assert_eq!(firing_alerts(), [""; 0]);

    // host3 saves a watt-hour in each second that it is off.
    wait_for_series("sum(spot_host_saved_energy_joules) > 0");
    lab.spot("up host3");
    lab.spot("up host2 --no-wait");
    wait_until("the failed wake fires its alert", || {
        let alerts = firing_alerts();
        expect_that(alerts == ["host2 did not wake"], alerts)
    });

    let dashboard: Value =
        serde_json::from_str(&manual::read("deploy/grafana-dashboard.json")).expect("JSON");
    let panels = items(&dashboard["panels"]);
    for target in panels.iter().flat_map(|panel| items(&panel["targets"])) {
        let expression = target["expr"].as_str().expect("a query");
        if WITHOUT_DATA.iter().any(|metric| expression.contains(metric)) {
            query(expression);
        } else {
            wait_for_series(expression);
        }
    }

    let savings = panels.iter().find(|panel| panel["fieldConfig"]["defaults"]["unit"] == "kwatth");
    let expression = savings.expect("a panel in kWh")["targets"][0]["expr"].as_str();
    let shown = number(&query(expression.expect("a query"))[0]);
    let status = lab.home.json(&["status", "--json"]);
    let saved = status["savings"]["total"]["kwh"].as_f64().expect("kWh");
    assert!(saved > 0.0 && (shown - saved).abs() < 0.001, "{shown} instead of {saved} kWh");
}

#[test]
#[ignore = "needs Prometheus; tests/run neighbours installs it"]
fn the_query_of_the_recipe_counts_jobs_while_one_of_its_series_is_absent() {
    let mut lab = Homelab::new();
    let rules = "groups: [{ name: ci, rules: [{ record: jobs_running, expr: vector(2) }] }]";
    let _prometheus = start_prometheus(&lab, rules);
    wait_for_series("jobs_running");
    lab.home
        .add_config(&format!("signals: {{ jobs: {{ {} }} }}\n", manual::signal_of("Prometheus")));

    assert_eq!(lab.read_signal("jobs"), "2");
}

fn start_prometheus(lab: &Homelab, rules: &str) -> Server {
    lab.home.write("prometheus.yaml", CONFIG);
    lab.home.write("rules.yaml", rules);
    lab.home.write("spot-token", TOKEN);

    let mut command = lab.home.program("prometheus");
    command.args(["--config.file=prometheus.yaml", "--storage.tsdb.path=prometheus"]);
    let server =
        Server::start("Prometheus", command.args(["--web.listen-address", SERVER]), SERVER);

    wait_until("Prometheus is ready", || {
        let response = http::send(http::get(&format!("http://{SERVER}/-/ready")));
        expect_that(response.status == 200, response)
    });
    server
}

/// The `data` of a request that must succeed.
#[track_caller]
fn api(path: &str, parameters: &[(&str, &str)]) -> Value {
    let url = Url::parse_with_params(&format!("http://{SERVER}/api/v1/{path}"), parameters);
    http::send(http::get(url.expect("a URL").as_str())).json()["data"].take()
}

/// The series that a valid `expression` gives now.
fn query(expression: &str) -> Vec<Value> {
    items(&api("query", &[("query", expression)])["result"]).to_vec()
}

fn wait_for_series(expression: &str) {
    wait_until(&format!("`{expression}` has data"), || {
        let series = query(expression);
        expect_that(!series.is_empty(), series)
    });
}

fn number(series: &Value) -> f64 {
    series["value"][1].as_str().and_then(|text| text.parse().ok()).expect("a number")
}

/// The summaries of the alerts that fire.
fn firing_alerts() -> Vec<String> {
    items(&api("alerts", &[])["alerts"])
        .iter()
        .filter(|alert| alert["state"] == "firing")
        .map(|alert| alert["annotations"]["summary"].as_str().expect("a summary").to_owned())
        .collect()
}

fn items(list: &Value) -> &[Value] {
    list.as_array().unwrap_or_else(|| panic!("a list: {list}"))
}
