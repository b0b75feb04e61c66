//! Reads a variable of a UPS from a NUT server (`upsd`): one line for the request, one for the
//! answer.

use spot_net::Resolver;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};

/// The power source of the UPS, as flags such as `OL CHRG` or `OB DISCHRG LB`.
pub(super) const STATUS: &str = "ups.status";
const ONLINE: &str = "online";
const BATTERY: &str = "battery";
const LONGEST_LINE: u64 = 1_024;

pub(super) async fn read(
    server: &str,
    port: u16,
    ups: &str,
    variable: &str,
) -> Result<String, String> {
    let lost = |why: std::io::Error| format!("{server}:{port} does not respond: {why}");
    let mut stream = Resolver::shared().connect(server, port).await.map_err(lost)?;
    stream.write_all(format!("GET VAR {ups} {variable}\n").as_bytes()).await.map_err(lost)?;

    let mut line = String::new();
    let mut answer = BufReader::new(&mut stream).take(LONGEST_LINE);
    answer.read_line(&mut line).await.map_err(lost)?;

    let value = value(&line, ups, variable)?;
    if variable == STATUS { status(&value) } else { Ok(value) }
}

/// The value in `VAR ups battery.charge "87"`.
fn value(line: &str, ups: &str, variable: &str) -> Result<String, String> {
    let line = line.trim();
    if let Some(error) = line.strip_prefix("ERR ") {
        return Err(match error.split(' ').next().unwrap_or_default() {
            "UNKNOWN-UPS" => format!("the NUT server has no UPS `{ups}`"),
            "VAR-NOT-SUPPORTED" => format!("UPS `{ups}` has no variable `{variable}`"),
            "DATA-STALE" | "DRIVER-NOT-CONNECTED" => {
                format!("the NUT server's driver does not reach UPS `{ups}`")
            }
            "ACCESS-DENIED" => "the NUT server refuses this machine".into(),
            other => format!("the NUT server responds with {other}"),
        });
    }

    let quoted = line.strip_prefix(&format!("VAR {ups} {variable} \""));
    match quoted.and_then(|rest| rest.strip_suffix('"')) {
        Some(value) => Ok(value.replace("\\\"", "\"").replace("\\\\", "\\")),
        None if line.is_empty() => Err("the NUT server closed the connection".into()),
        None => Err("the response is not that of a NUT server".into()),
    }
}

/// Judges the flags as `upsmon` does: a forced shutdown counts whatever else is set, and a UPS that
/// discharges its battery to calibrate it, or is bypassed, has the mains.
fn status(flags: &str) -> Result<String, String> {
    let has = |flag: &str| flags.split(' ').any(|word| word == flag);
    let has_lost_mains = has("OB") && !has("CAL");
    if has("FSD") || has_lost_mains {
        Ok(BATTERY.into())
    } else if has("OL") || has("CAL") || has("BYPASS") {
        Ok(ONLINE.into())
    } else {
        Err(format!("the UPS says `{flags}`, neither OL nor OB"))
    }
}

/// All possible values of a variable, if known.
pub(super) fn values(variable: &str) -> Option<Vec<String>> {
    match variable {
        STATUS => Some(vec![ONLINE.into(), BATTERY.into()]),
        "battery.charge" => Some((0..=100).map(|percent: u8| percent.to_string()).collect()),
        _ => None,
    }
}
