//! What a row of answers, or of readings, is taken to mean.

use super::*;

fn at(seconds: u64) -> Moment {
    Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO }
        .plus(Duration::from_secs(seconds))
}

#[test]
fn a_machine_is_off_only_after_half_a_minute_of_silence() {
    let silent = || ProbeResult::Silent(String::new());
    let mut known = MachineState::default();
    for (seconds, found, serves) in [
        (0, silent(), Some(false)),
        (30, ProbeResult::Serves(None), Some(true)),
        (600, silent(), Some(true)),
        (620, ProbeResult::Serves(None), Some(true)),
        (640, silent(), Some(true)),
        (669, silent(), Some(true)),
        (670, silent(), Some(false)),
        (700, ProbeResult::Stranger(String::new()), None),
    ] {
        known.record_probe(at(seconds), found);
        assert_eq!(known.serves, serves, "after {seconds} s");
    }
}

#[test]
fn only_an_unbroken_row_of_readings_proves_a_machine_off() {
    let reading = |off| Ok(PowerReading { off, milliwatts: None });
    let proves = |between: Vec<Result<PowerReading, String>>| {
        let mut readings = MachineReadings::default();
        let apart = 60 / (between.len() as u64 + 1);
        let all = [reading(Some(true))].into_iter().chain(between).chain([reading(Some(true))]);
        for (reading, nth) in all.zip(0..) {
            readings.record_reading("plug", at(nth * apart), reading);
        }

        let answer = &readings.answers[&Question::Power("plug".into())].answer;
        matches!(answer, Ok(Answer::Power(power)) if power.proves_off())
    };

    assert!(proves(vec![reading(Some(true))]));
    assert!(!proves(vec![]), "nobody looked in between");
    for middle in [reading(Some(false)), reading(None), Err("no response".into())] {
        assert!(
            !proves(vec![reading(Some(true)), middle.clone(), reading(Some(true))]),
            "{middle:?}"
        );
    }
}

#[test]
fn the_login_of_ssh_ends_before_its_command() {
    for (run, login) in [
        ("/usr/bin/ssh root@nas poweroff", Some("/usr/bin/ssh root@nas")),
        (
            "/bin/ssh -qi key -p22 nas -l me shutdown -h now",
            Some("/bin/ssh -qi key -p22 nas -l me"),
        ),
        ("/bin/ssh -oBatchMode=yes nas", Some("/bin/ssh -oBatchMode=yes nas")),
        ("/bin/ssh -i key", None),
        ("/usr/local/bin/nas-off root@nas", None),
    ] {
        let words: Vec<String> = run.split(' ').map(str::to_owned).collect();
        assert_eq!(ssh_login(&words).map(|words| words.join(" ")).as_deref(), login, "{run}");
    }
}
