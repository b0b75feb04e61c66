//! What a request says about a host that has not passed a test wake.

use super::{Home, POLICY, WORLD};

#[test]
fn a_request_says_that_an_untested_host_stays_on_afterwards() {
    let world = WORLD.replace(", state: off", "");
    let policy = POLICY.replace("lease: 2h", "wake: { proven: true }");
    let home = Home::of(&world, &policy);
    let _service = home.service();

    for (host, stays_on) in [("host2", true), ("host3", false)] {
        let (code, said) = home.run(&["up", host, "--for", "2h", "--no-wait"]);
        assert_eq!(code, 0, "{said}");
        assert_eq!(said.contains("stays on until it has passed a test wake"), stays_on, "{said}");
    }
}
